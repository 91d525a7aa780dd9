package main

import "redislab/tui/cli"

func main() { cli.Main() }
