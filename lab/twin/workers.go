package twin

import (
	"cmp"
	"context"
	"encoding/gob"
	"io"
	"os/exec"
	"runtime"
	"sync"

	"redislab/lab/backend"
	"redislab/lab/evidence"
	"redislab/lab/say"
)

// player plays trials, one at a time.
type player func(trial) (result, error)

func (simulate Simulator) player(ctx context.Context) player {
	return func(t trial) (r result, err error) {
		failed := simulate(func(b backend.Backend) { r, err = t.play(ctx, b) })
		return r, cmp.Or(err, failed)
	}
}

// Serve plays the trials that [Twin.Try] sends to a worker process, until in ends.
func Serve(ctx context.Context, in io.Reader, out io.Writer, simulate Simulator) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	trials := make(chan trial, 1)
	go func() { // reads ahead, so that the end of in cancels a trial
		defer close(trials)
		defer cancel()
		for requests := gob.NewDecoder(in); ; {
			var t trial
			if requests.Decode(&t) != nil {
				return
			}
			trials <- t
		}
	}()
	results := gob.NewEncoder(out)
	for t := range trials {
		r, err := simulate.player(ctx)(t)
		if err != nil {
			r.Error = evidence.Text{En: err.Error(), Zh: say.In(say.Zh, err)}
		}
		if err := results.Encode(r); err != nil {
			return err
		}
	}
	return nil
}

// startWorker starts a process that calls Serve. stop waits until it has cleaned up.
func startWorker(ctx context.Context, cmd *exec.Cmd) (_ player, stop func(), _ error) {
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := cmp.Or(inErr, outErr, cmd.Start()); err != nil {
		return nil, nil, say.Errorf("starting a process for the trials: %w", "启动试验进程：%w", err)
	}
	forget := context.AfterFunc(ctx, func() { _ = in.Close() })
	requests, results := gob.NewEncoder(in), gob.NewDecoder(out)
	play := func(t trial) (r result, err error) {
		if err = requests.Encode(t); err == nil {
			err = results.Decode(&r)
		}
		if err != nil {
			err = say.Errorf("a process for the trials has ended: %w", "试验进程已退出：%w", err)
		} else if r.Error.En != "" {
			err = say.Errorf("%s", "%s", say.Text(r.Error))
		}
		return r, cmp.Or(ctx.Err(), err)
	}
	return play, func() {
		forget()
		_, _ = in.Close(), cmd.Wait() // play has reported what matters
	}, nil
}

// workerCount returns how many processes may play at once. A cluster's memory grows with the square of its nodes.
func (t *Twin) workerCount() int {
	const maxWorkers, linksInAll = 32, 15_000
	return max(1, min(runtime.GOMAXPROCS(0), maxWorkers, linksInAll/max(1, len(t.Nodes)*len(t.Nodes))))
}

// playAll plays the trials whose results it doesn't have yet.
func (e *examiner) playAll(trials []trial) (err error) {
	var mu sync.Mutex
	work := func(play player) {
		mu.Lock()
		defer mu.Unlock()
		for len(trials) > 0 && err == nil {
			t := trials[0]
			trials = trials[1:]
			signature, ids := t.signature()
			if _, isTaken := e.results[signature]; isTaken {
				continue
			}
			if e.results[signature] = (played{}); e.Progress != nil {
				e.Progress(len(e.results))
			}
			mu.Unlock()
			r, failed := play(t)
			mu.Lock()
			e.results[signature], err = played{r, t.Target, ids}, cmp.Or(err, failed)
		}
	}
	var others sync.WaitGroup
	for _, play := range e.players[1:] {
		others.Go(func() { work(play) })
	}
	work(e.players[0]) // a Simulator may need the caller's goroutine
	others.Wait()
	return err
}
