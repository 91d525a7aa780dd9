package slot_test

import (
	"fmt"

	"redislab/node/redis/slot"
)

func Example() {
	fmt.Println(slot.Of([]byte("user:7")), slot.Of([]byte("{user:7}:orders")))
	var own slot.Set
	own.Add(0, 5460)
	fmt.Println(own.String())
	// Output:
	// 2780 2780
	// 0-5460
}
