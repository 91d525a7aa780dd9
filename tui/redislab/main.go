package main

import "redislab/tui/internal/cli"

func main() { cli.Main() }
