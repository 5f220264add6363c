throw new Error('usage: main.ts --testnet FILE --data FOLDER --listen HOST:PORT')
