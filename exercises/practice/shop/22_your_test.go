package shop

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"redislab/lab"
	"redislab/lab/sweep"
)

// Vouchers is one instance of somebody else's voucher service.
type Vouchers interface {
	// Cash adds the cents in the key "voucher:CODE" to the key "balance:USER", and deletes the voucher.
	// Any instance may repeat the call, even at the same time, and the voucher never counts twice.
	// If Cash returns nil, both have happened by then. It may fail, but then a later call still gets the cents.
	Cash(ctx context.Context, code, user string) error
}

// checkVouchers is the body of your sweep. It runs once for each fault at each command, in a new lab with one node.
// It returns an error if the service breaks any promise of Cash in this case, and nil otherwise. It doesn't fail t.
//
// Call c.Run once. Its faults strike the instance with sweptEnv, which may die for good.
// open(labEnv(t, l, "client-b")) starts an instance that no fault strikes.
// Before c.Run, c.Rival(func(ctx context.Context) { ... }) adds work that runs once in each case:
// between two commands of the operation, or else after it. Both have ended when c.Run returns.
func checkVouchers(t *testing.T, l *lab.Lab, c *sweep.Case, open func(Env) Vouchers) error {
	master, service := l.Master(t), open(sweptEnv(t, l, c))
	noError(t, "storing a voucher", master.Client().MSet(t.Context(), "voucher:gift", 30, "balance:ann", 100).Err())
	checkBalance := func(when string) error {
		balance := master.Get("balance:ann")
		if balance != "130" {
			return fmt.Errorf("%s, the balance is %s, want 130", when, balance)
		}
		if master.Exists("voucher:gift") {
			return fmt.Errorf("%s, the voucher is still there", when)
		}
		return nil
	}

	// The rival races with the operation in some cases. In all others, it is the caller who tries again.
	other := open(labEnv(t, l, "client-b"))
	var rivalsProblem error
	c.Rival(func(ctx context.Context) {
		if other.Cash(ctx, "gift", "ann") == nil {
			rivalsProblem = checkBalance("when the rival's Cash returns nil")
		}
	})

	var problem error
	_ = c.Run(func(ctx context.Context) error {
		err := service.Cash(ctx, "gift", "ann")
		if err == nil && !c.ClientDied() {
			problem = checkBalance("when Cash returns nil") // later, the rival would hide a false success
		}
		return err
	})
	return errors.Join(problem, rivalsProblem, checkBalance("after two calls"))
}
