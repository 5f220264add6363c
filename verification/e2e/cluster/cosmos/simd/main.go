// Command simd is a chain of the Cosmos SDK with accounts, staking and slashing, on which the suite
// `chains` runs examples/cosmos.yaml. It has the commands that such chains usually have.
package main

import (
	"fmt"
	"os"

	"cosmossdk.io/depinject"
	"cosmossdk.io/log/v2"
	cometconfig "github.com/cometbft/cometbft/config"
	dbm "github.com/cosmos/cosmos-db"
	"github.com/cosmos/cosmos-sdk/client"
	"github.com/cosmos/cosmos-sdk/client/keys"
	"github.com/cosmos/cosmos-sdk/codec"
	codectypes "github.com/cosmos/cosmos-sdk/codec/types"
	"github.com/cosmos/cosmos-sdk/runtime"
	"github.com/cosmos/cosmos-sdk/server"
	servercmd "github.com/cosmos/cosmos-sdk/server/cmd"
	servertypes "github.com/cosmos/cosmos-sdk/server/types"
	"github.com/cosmos/cosmos-sdk/testutil/configurator"
	"github.com/cosmos/cosmos-sdk/types/module"
	_ "github.com/cosmos/cosmos-sdk/x/auth"
	authcli "github.com/cosmos/cosmos-sdk/x/auth/client/cli"
	_ "github.com/cosmos/cosmos-sdk/x/auth/tx/config"
	authtypes "github.com/cosmos/cosmos-sdk/x/auth/types"
	_ "github.com/cosmos/cosmos-sdk/x/bank"
	bankcli "github.com/cosmos/cosmos-sdk/x/bank/client/cli"
	_ "github.com/cosmos/cosmos-sdk/x/consensus"
	"github.com/cosmos/cosmos-sdk/x/genutil"
	genutilcli "github.com/cosmos/cosmos-sdk/x/genutil/client/cli"
	genutiltypes "github.com/cosmos/cosmos-sdk/x/genutil/types"
	_ "github.com/cosmos/cosmos-sdk/x/slashing"
	_ "github.com/cosmos/cosmos-sdk/x/staking"
	"github.com/spf13/cobra"
)

func configure(logger log.Logger) depinject.Config {
	modules := configurator.NewAppConfig(
		configurator.AuthModule(),
		configurator.BankModule(),
		configurator.StakingModule(),
		configurator.SlashingModule(),
		configurator.ConsensusModule(),
		configurator.GenutilModule(),
		configurator.TxModule(),
		configurator.WithCustomPreBlockersOrder("auth"),
	)
	basics := map[string]module.AppModuleBasic{
		genutiltypes.ModuleName: genutil.NewAppModuleBasic(genutiltypes.DefaultMessageValidator),
	}
	return depinject.Configs(modules, depinject.Supply(logger, basics))
}

func newApp(logger log.Logger, db dbm.DB, options servertypes.AppOptions) servertypes.Application {
	var builder *runtime.AppBuilder
	check(depinject.Inject(configure(logger), &builder))
	app := builder.Build(db, server.DefaultBaseappOptions(options)...)
	check(app.Load(true))
	return app
}

func newRootCommand(home string) *cobra.Command {
	var (
		basics   module.BasicManager
		cdc      codec.Codec
		registry codectypes.InterfaceRegistry
		amino    *codec.LegacyAmino
		txConfig client.TxConfig
	)
	check(depinject.Inject(configure(log.NewNopLogger()), &basics, &cdc, &registry, &amino, &txConfig))
	context := client.Context{}.
		WithCodec(cdc).
		WithInterfaceRegistry(registry).
		WithLegacyAmino(amino).
		WithTxConfig(txConfig).
		WithInput(os.Stdin).
		WithAccountRetriever(authtypes.AccountRetriever{}).
		WithHomeDir(home).
		WithViper("")
	root := &cobra.Command{
		Use:          "simd",
		SilenceUsage: true,
		PersistentPreRunE: func(command *cobra.Command, _ []string) error {
			command.SetOut(command.OutOrStdout())
			if err := client.SetCmdClientContextHandler(context, command); err != nil {
				return err
			}
			return server.InterceptConfigsPreRunHandler(command, "", nil, cometconfig.DefaultConfig())
		},
	}
	tx := &cobra.Command{Use: "tx"}
	tx.AddCommand(
		bankcli.NewTxCmd(txConfig.SigningContext().AddressCodec()),
		authcli.GetSignBatchCommand(),
		authcli.GetEncodeCommand(),
	)
	root.AddCommand(
		genutilcli.InitCmd(basics, home),
		genutilcli.Commands(txConfig, basics, home),
		keys.Commands(),
		tx,
	)
	server.AddCommands(root, home, newApp, nil, func(*cobra.Command) {})
	return root
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func main() {
	home := os.ExpandEnv("$HOME/.simd")
	check(servercmd.Execute(newRootCommand(home), "", home))
}
