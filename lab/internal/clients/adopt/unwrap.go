package adopt

import (
	"reflect"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/clients/goredis"
)

const maxWrappers = 8

// unwrap returns the go-redis client that v is or embeds, or nil if there is none.
func unwrap(v reflect.Value, depth int) redis.UniversalClient {
	for v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	if v.Kind() == reflect.Pointer && !v.IsNil() {
		v = reflect.NewAt(v.Type().Elem(), v.UnsafePointer()) // it may come from a private field
		switch c := v.Interface().(type) {
		case *redis.Client, *redis.ClusterClient, *redis.Ring:
			return c.(redis.UniversalClient)
		}
		if isGoRedisType(v, "MultiDBClient") { // its constructor sends commands, so it has dialers
			return v.Interface().(redis.UniversalClient)
		}
		if isGoRedisType(v, "AutoPipeliner") {
			return unwrap(goredis.Field(v, "pipeliner"), depth)
		}
		v = v.Elem()
	}
	if v.Kind() != reflect.Struct || depth == 0 {
		return nil
	}
	for i := range v.NumField() {
		if !v.Type().Field(i).Anonymous {
			continue
		}
		c := unwrap(v.Field(i), depth-1)
		if c != nil {
			return c
		}
	}
	return nil
}

// isGoRedisType compares by name, since old versions of go-redis lack some types.
func isGoRedisType(pointer reflect.Value, name string) bool {
	t := pointer.Type().Elem()
	return t.Name() == name && t.PkgPath() == reflect.TypeFor[redis.Client]().PkgPath()
}
