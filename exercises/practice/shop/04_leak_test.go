package shop

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/lab"
)

func TestLeak(t *testing.T) {
	withLab(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		payments, admin := OpenPayments(labEnv(t, l, "client-shop")), l.Master(t).Client()
		connections := func() int { return strings.Count(admin.ClientList(t.Context()).Val(), "\n") }
		before := connections()
		for i := range 30 {
			orderID, isPaid := fmt.Sprint("order-", i), i < 20
			if isPaid {
				time.AfterFunc(150*time.Millisecond, func() { admin.Publish(t.Context(), "paid:"+orderID, "visa") })
			}
			ctx, cancel := context.WithTimeout(t.Context(), 400*time.Millisecond)
			var got string
			err := returnsWithin(t, 2*time.Second, "Await with a deadline of 400ms", func() (err error) {
				got, err = payments.Await(ctx, orderID)
				return err
			})
			cancel()
			if isPaid != (err == nil) || isPaid && got != "visa" {
				t.Fatalf("Await(%s) = %q, %v; paid with visa: %t", orderID, got, err, isPaid)
			}
			if open := connections() - before; open > 5 {
				t.Fatalf("%d calls of Await have left %d connections open, want at most 5", i+1, open)
			}
		}
	})
}
