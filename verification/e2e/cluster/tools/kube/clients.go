package main

import (
	"errors"
	"flag"
	"log/slog"
	"os"

	"github.com/spf13/pflag"
	helmcmd "helm.sh/helm/v4/pkg/cmd"
	helmkube "helm.sh/helm/v4/pkg/kube"
	"k8s.io/component-base/cli"
	"k8s.io/component-base/logs"
	kubectlcmd "k8s.io/kubectl/pkg/cmd"
	kubectlutil "k8s.io/kubectl/pkg/cmd/util"
)

// The packages of the servers register flags for the whole process; these two would show them as their own.
func forgetGlobalFlags() {
	name := os.Args[0]
	flag.CommandLine = flag.NewFlagSet(name, flag.ExitOnError)
	pflag.CommandLine = pflag.NewFlagSet(name, pflag.ExitOnError)
}

func kubectl() int {
	forgetGlobalFlags()
	if _, err := logs.GlogSetter(kubectlcmd.GetLogVerbosity(os.Args)); err != nil {
		return fail(err)
	}
	if err := cli.RunNoErrOutput(kubectlcmd.NewDefaultKubectlCommand()); err != nil {
		kubectlutil.CheckErr(err)
	}
	return 0
}

func helm() int {
	forgetGlobalFlags()
	helmkube.ManagedFieldsManager = "helm"
	command, err := helmcmd.NewRootCmd(os.Stdout, os.Args[1:], helmcmd.SetupLogging)
	if err != nil {
		return fail(err)
	}
	if err := command.Execute(); err != nil {
		var coded helmcmd.CommandError
		if errors.As(err, &coded) {
			return coded.ExitCode
		}
		return 1
	}
	return 0
}

func fail(err error) int {
	slog.Error("not started", "error", err)
	return 1
}
