package explore

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"time"

	"redislab/lab/backend/owner"
	"redislab/lab/internal/runtime/simtime"
)

// A worker reads jobs from its standard input, one on each line. What it writes is the output of its test, with reports in between. A report is a line with
// this mark before an Outcome. The report with a verdict is the last one of a job.
const reportLinePrefix = "\x00explore:"

// helloLinePrefix begins the line in which a worker names itself and its temporary folder.
const helloLinePrefix = "\x00home:"

// spentLine asks the pool to replace a worker after this job. In process time, no bubble keeps goroutines from running on into the next job.
const spentLine = "\x00spent\n"

// StandsStill is in the output of a worker that ends because simulated time doesn't pass.
const StandsStill = simtime.StandsStill

// Serve is the main loop of a worker: it calls run for each job, until its pool is closed. run passes progress on to [NewRun], and also calls it with the
// run's end before the lab writes its own account to the test's log.
func Serve(run func(job Job, progress func(Outcome)) Outcome) {
	report := func(o Outcome) {
		text, _ := json.Marshal(o) // it has only strings and numbers
		fmt.Printf("%s%s\n", reportLinePrefix, text)
	}
	defer exitWithParent()()
	fmt.Printf("%s%s %s\n", helloLinePrefix, owner.ProcessTag(), os.TempDir())
	// No goroutine reads ahead: on a worker's single core, a read that waits holds up the schedule for up to 10 ms.
	for in := json.NewDecoder(os.Stdin); ; {
		var job Job
		if in.Decode(&job) != nil {
			return
		}
		goroutines := runtime.NumGoroutine()
		o := run(job, report)
		if simtime.HasProcessClock() && runtime.NumGoroutine() > goroutines {
			fmt.Print(spentLine)
		}
		report(o)
	}
}

// exitWithParent ends the process soon after the search's process was killed, until stop is called. Nobody else would end a program that loops forever.
func exitWithParent() (stop func()) {
	parent, stopped := os.Getppid(), make(chan struct{})
	go func() {
		for os.Getppid() == parent {
			select {
			case <-stopped:
				return
			case <-time.After(5 * time.Second):
			}
		}
		os.Exit(1)
	}()
	return func() { close(stopped) }
}

// Pool is a set of worker processes. It starts them when they are needed, and replaces those that end.
type Pool struct {
	newWorkerCmd func() *exec.Cmd
	idleWorkers  chan *worker // nil stands for one that is not started
}

// NewPool returns a pool of the given size. command returns a program that calls [Serve].
func NewPool(size int, command func() *exec.Cmd) *Pool {
	p := &Pool{newWorkerCmd: command, idleWorkers: make(chan *worker, size)}
	for range size {
		p.idleWorkers <- nil
	}
	return p
}

type worker struct {
	cmd    *exec.Cmd
	stdin  io.WriteCloser
	stdout *bufio.Reader

	tempDir, owner string // where its labs have their folders, and its owner.ProcessTag; known from its first line
	isSpent        bool   // it is replaced after this job
}

// removeLeftovers removes the folders of a worker that has ended within a job.
func (w *worker) removeLeftovers() {
	if w.owner != "" {
		owner.RemoveLeftovers(w.tempDir, w.owner)
	}
}

func (p *Pool) startWorker() (*worker, error) {
	cmd := p.newWorkerCmd()
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	return &worker{cmd: cmd, stdin: in, stdout: bufio.NewReader(out)}, nil
}

// Do has a job played by the next free worker. If ctx ends meanwhile, it kills the worker, and the outcome has the output so far.
func (p *Pool) Do(ctx context.Context, job Job) (o Outcome, err error) {
	var w *worker
	select {
	case w = <-p.idleWorkers:
	case <-ctx.Done():
		return o, ctx.Err()
	}
	defer func() { p.idleWorkers <- w }()
	if w == nil {
		if w, err = p.startWorker(); err != nil {
			return o, fmt.Errorf("starting a worker: %w", err)
		}
	}
	process := w.cmd.Process
	defer context.AfterFunc(ctx, func() { _ = process.Kill() })() // it may have ended already
	o, alive := w.runJob(job)
	if !alive || w.isSpent {
		w.stop()
		w.removeLeftovers()
		w = nil
	}
	return o, ctx.Err()
}

// runJob sends a job and reads until its verdict, or until the worker has ended.
func (w *worker) runJob(job Job) (o Outcome, alive bool) {
	_ = json.NewEncoder(w.stdin).Encode(job) // the output of a worker that has ended says why
	var output, own string                   // own: what came before the lab's account
	limit, hasRace := maxOutputBytes, false
	for {
		line, err := simtime.ReadLine(w.stdout)
		if strings.HasSuffix(line, spentLine) {
			w.isSpent = true
			continue
		}
		if _, home, isHome := strings.Cut(line, helloLinePrefix); isHome && err == nil {
			w.owner, w.tempDir, _ = strings.Cut(strings.TrimRight(home, "\r\n"), " ")
			continue
		}
		text, report, isReport := strings.Cut(line, reportLinePrefix)
		if !hasRace && strings.Contains(text, raceHeading) {
			hasRace = true
			w.isSpent = true // a process reports each race only once, so a replay would pass here
			limit = len(output) + maxOutputBytes
			own = "" // the race may come during the clean-up
		}
		if len(output) < limit && !strings.HasPrefix(text, "=== ") {
			output += text
		}
		if isReport {
			o = Outcome{}
			_ = json.Unmarshal([]byte(report), &o) // one that is cut off has no verdict
			if o.Verdict == "" && o.Lasted > 0 {
				own = output
			}
		}
		switch {
		case o.Verdict != "":
			o.Output = cmp.Or(own, output)
			return o, true
		case err != nil:
			o.Verdict, o.Output = Failed, output
			if strings.Contains(output, StandsStill) {
				o.Verdict = Stalled
			}
			return o, false
		}
	}
}

// maxOutputBytes is how many bytes of a job's output are kept.
const maxOutputBytes = 256 << 10

// maxStopTime is how long the clean-up of a worker's test may take.
const maxStopTime = time.Minute

func (w *worker) stop() {
	defer time.AfterFunc(maxStopTime, func() { _ = w.cmd.Process.Kill() }).Stop() // it may have ended already
	w.stdin.Close()
	_, _ = io.Copy(io.Discard, w.stdout)
	_ = w.cmd.Wait() // a worker in which a schedule has failed ends as a failed test
}

// Close ends the workers, after the jobs that they are playing.
func (p *Pool) Close() {
	for range cap(p.idleWorkers) {
		if w := <-p.idleWorkers; w != nil {
			w.stop()
		}
	}
}
