// Command gen generates the tables of package command (table_*.go) from the metadata that a real redis-server 7.0 reports about its commands.
// redis-server must be on PATH:
//
//	go generate ./node/engine/command
//
// Given the paths of Redis 7.2, 7.4 and 8.8 and of Valkey 8.0 and 9.1 as arguments, it also generates their changes (changes_*.go):
//
//	go run ./node/engine/command/gen -dir node/engine/command 7.2/redis-server 7.4/redis-server 8.8/redis-server 8.0/valkey-server 9.1/valkey-server
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"

	"redislab/node/redis/version"
)

// redis70 is the program that the tables are made from.
const redis70 = "redis-server"

func main() {
	dir := flag.String("dir", ".", "folder to write into")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, *dir, flag.Args()...); err != nil {
		log.SetFlags(0)
		log.Fatalf("gen: %v", err)
	}
}

func run(ctx context.Context, dir string, later ...string) error {
	server, err := startServer(ctx, redis70)
	if err != nil {
		return err
	}
	defer server.close()
	if server.version != version.Redis70 {
		return errors.New("the redis-server on PATH is not version 7.0")
	}
	if len(later) > 0 {
		if err := writeChanges(ctx, dir, append([]string{redis70}, later...)); err != nil {
			return err
		}
	}
	commands, err := server.commands(ctx)
	if err != nil {
		return fmt.Errorf("reading the commands: %w", err)
	}
	help, err := server.help(ctx, commands)
	if err != nil {
		return fmt.Errorf("reading the help texts: %w", err)
	}
	if err := writeTables(dir, commands); err != nil {
		return err
	}
	if help["sentinel"], err = runSentinel(ctx, dir); err != nil {
		return err
	}
	return writeHelp(dir, help)
}
