//go:build linux

// Command redislab-shell is the shell of the images and its utilities. The name it is started under says which one it is.
//
//	redislab-shell --install /bin    # makes a link for each name
package main

import (
	"os"

	"redislab/docker/shell"
)

func main() { os.Exit(shell.Main(os.Args)) }
