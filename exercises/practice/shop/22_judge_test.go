package shop

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/sweep"
)

// voucherService is a service that the learner's sweep must judge.
type voucherService struct {
	flaw       string // "" if it keeps its promises
	maxRetries int
	cash       func(ctx context.Context, rdb *redis.Client, voucher, balance string) error
	rdb        *redis.Client
}

func (s voucherService) open(env Env) Vouchers {
	s.rdb = redis.NewClient(&redis.Options{Addr: env.Master, Dialer: env.Dialer, MaxRetries: s.maxRetries})
	env.CloseAtExit(s.rdb)
	return s
}

func (s voucherService) Cash(ctx context.Context, code, user string) error {
	err := s.cash(ctx, s.rdb, "voucher:"+code, "balance:"+user)
	if errors.Is(err, redis.Nil) {
		return nil // the voucher has been cashed before
	}
	return err
}

func cashInScript(ctx context.Context, rdb *redis.Client, voucher, balance string) error {
	const script = `redis.call("INCRBY", KEYS[2], redis.call("GET", KEYS[1]) or 0) return redis.call("DEL", KEYS[1])`
	return rdb.Eval(ctx, script, []string{voucher, balance}).Err()
}

func cashAndHideErrors(ctx context.Context, rdb *redis.Client, voucher, balance string) error {
	_ = cashInScript(ctx, rdb, voucher, balance)
	return nil
}

func cashInTwoSteps(ctx context.Context, rdb *redis.Client, voucher, balance string) error {
	cents, err := rdb.GetDel(ctx, voucher).Int64()
	if err != nil {
		return err
	}
	return rdb.IncrBy(ctx, balance, cents).Err()
}

func cashAndDeleteOnError(ctx context.Context, rdb *redis.Client, voucher, balance string) error {
	err := cashInScript(ctx, rdb, voucher, balance)
	if err != nil {
		rdb.Del(ctx, voucher)
	}
	return err
}

func cashWithoutWatch(ctx context.Context, rdb *redis.Client, voucher, balance string) error {
	cents, err := rdb.Get(ctx, voucher).Int64()
	if err != nil {
		return err
	}
	tx := rdb.TxPipeline()
	tx.IncrBy(ctx, balance, cents)
	tx.Del(ctx, voucher)
	_, err = tx.Exec(ctx)
	return err
}

func cashAndKeepVoucher(ctx context.Context, rdb *redis.Client, voucher, balance string) error {
	const script = `return redis.call("INCRBY", KEYS[2], redis.call("GETSET", KEYS[1], 0) or 0)`
	return rdb.Eval(ctx, script, []string{voucher, balance}).Err()
}

// sharedFlag tells all instances that one of them is at work.
type sharedFlag struct {
	isBusy  atomic.Bool
	refusal error // for the others
}

func (f *sharedFlag) cash(ctx context.Context, rdb *redis.Client, voucher, balance string) error {
	if f.isBusy.Swap(true) {
		return f.refusal
	}
	defer f.isBusy.Store(false)
	return cashInScript(ctx, rdb, voucher, balance)
}

func cashUnderEndlessLock(ctx context.Context, rdb *redis.Client, voucher, balance string) error {
	if !rdb.SetNX(ctx, "lock", 1, 0).Val() {
		return errors.New("busy")
	}
	defer rdb.Del(ctx, "lock")
	return cashInScript(ctx, rdb, voucher, balance)
}

func TestYourSweep(t *testing.T) {
	if isOnRealRedis() {
		t.Log("not swept on real Redis: this exercise always runs on the lab's own server")
	}
	for _, service := range []voucherService{
		{cash: cashInTwoSteps, maxRetries: -1, flaw: "loses the voucher if it fails between two commands"},
		{cash: cashWithoutWatch, maxRetries: -1, flaw: "pays twice if two instances cash a voucher at once"},
		{cash: cashAndHideErrors, maxRetries: -1, flaw: "returns nil although its request was lost"},
		{cash: cashAndDeleteOnError, maxRetries: -1, flaw: "deletes the voucher after an error"},
		{cash: cashAndKeepVoucher, flaw: "never deletes the voucher"},
		{cash: new(sharedFlag).cash, flaw: "returns nil to a rival while the first call is under way"},
		{cash: cashUnderEndlessLock, flaw: "refuses all later calls after a crash"},
		{cash: (&sharedFlag{refusal: errors.New("busy")}).cash},
		{cash: cashInScript, maxRetries: -1},
		{cash: cashInScript},
	} {
		isCaught, isWhole := false, false
		ok := t.Run("service", func(t *testing.T) {
			report := inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
				err := checkVouchers(t, l, c, service.open)
				if err != nil && service.flaw == "" {
					t.Fatalf("this service keeps its promises, but checkVouchers says: %v", err)
				}
				isCaught = isCaught || err != nil
			}, sweep.Only(sweep.LoseRequest, sweep.LoseReply, sweep.KillClient, sweep.Rival))
			isWhole = report.LeftOut == 0 // go test -run may choose one case
		})
		if !ok {
			return
		}
		if isWhole && !isCaught && service.flaw != "" {
			t.Fatalf("checkVouchers has cleared a service that %s", service.flaw)
		}
	}
}
