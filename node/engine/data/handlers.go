package data

import (
	"maps"

	"redislab/node/engine/command"
)

// Handlers returns the handlers of this package by lower-case command name. A sub-command is named "container|sub".
func Handlers() map[string]command.Handler {
	all := make(map[string]command.Handler, 220) // room for all: growing it would slow each start
	for _, table := range []map[string]command.Handler{
		stringHandlers(), keyHandlers(), expireHandlers(), objectHandlers(),
		bitmapHandlers(), hyperloglogHandlers(), geoHandlers(), dumpHandlers(), sortHandlers(),
		listHandlers(), hashHandlers(), fieldExpiryHandlers(), setHandlers(), zsetHandlers(), streamHandlers(),
	} {
		maps.Copy(all, table)
	}
	return all
}
