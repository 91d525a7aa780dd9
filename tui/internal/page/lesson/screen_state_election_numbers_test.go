package lesson_test

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/event"
	"redislab/tui/internal/page/lesson"
)

// The rules for the numbers of an election. Their truth is the nodes' own events.
const (
	ruleEpochs    = "epochs" // no epoch is higher than the last one that was begun
	ruleVotes     = "votes"  // no candidate has more votes than were cast in one epoch
	ruleLaneTimes = "times"  // a node's time in the lanes lies between a fault or a suspicion, and a later event
)

var (
	epochPattern    = regexp.MustCompile(`\b(?:epoch |e)(\d+)\b`)
	votesPattern    = regexp.MustCompile(`votes:? (\d+)|now has (\d+) of|too: (\d+) in all`)
	laneTimePattern = regexp.MustCompile(`\+(\d+\.\d\d)\b`)
)

func (x *groundTruth) checkElectionNumbers(f lesson.Frame) {
	events := x.lab.Events()
	highestEpoch, mostVotes := electionTotals(events)
	highestEpoch = max(highestEpoch, len(x.lab.Nodes())) // a new cluster numbers its nodes
	for _, n := range extractNumbers(epochPattern, f.Picture) {
		x.checkRule(int(n) <= highestEpoch, ruleEpochs, f, "the highest epoch is %d", highestEpoch)
	}
	for _, m := range votesPattern.FindAllStringSubmatch(text(f.Picture), -1) {
		n, _ := strconv.Atoi(strings.Join(m[1:], "")) // one group has matched
		x.checkRule(n <= mostVotes, ruleVotes, f, "no epoch had more than %d votes", mostVotes)
	}
	isOtherRow := func(line string) bool {
		return !strings.HasPrefix(line, "node-") && !strings.HasPrefix(line, "sentinel-")
	}
	for _, seconds := range extractNumbers(laneTimePattern, slices.DeleteFunc(slices.Clone(f.Failovers), isOtherRow)) {
		x.checkRule(isTimeOfAnEvent(events, seconds), ruleLaneTimes, f, "nothing happened after %.2f s", seconds)
	}
}

func electionTotals(events []view.Event) (highestEpoch, mostVotes int) {
	votesByEpoch := map[int]int{}
	for _, e := range events {
		epoch, _ := strconv.Atoi(e.Fields["epoch"])
		name := e.Fields["name"]
		if name == "+new-epoch" || name == "+vote-for-leader" {
			epoch, _ = strconv.Atoi(e.Text[strings.LastIndex(e.Text, " ")+1:])
		}
		highestEpoch = max(highestEpoch, epoch)
		if name == "+vote-for-leader" || e.Kind == event.ClusterVote {
			votesByEpoch[epoch]++
			mostVotes = max(mostVotes, votesByEpoch[epoch])
		}
	}
	return highestEpoch, mostVotes
}

// isTimeOfAnEvent reports whether an event came some seconds after one that can begin a failover.
func isTimeOfAnEvent(events []view.Event, seconds float64) bool {
	const rounding = 0.0051
	beginnings := []string{
		view.EventKilled, view.EventStopped, view.EventPaused, lab.EventFault, view.EventNewIP, view.EventOutage,
		event.ClusterPFail, event.ClusterElection,
	}
	for _, first := range events {
		name := first.Fields["name"]
		if !slices.Contains(beginnings, first.Kind) && name != "+sdown" && name != "+try-failover" {
			continue
		}
		waited, _ := time.ParseDuration(first.Fields["waited"]) // an outage begins when its first write was sent
		began := first.At.Add(-waited)
		isAtThatTime := func(e view.Event) bool { return math.Abs(e.At.Sub(began).Seconds()-seconds) < rounding }
		if slices.ContainsFunc(events, isAtThatTime) {
			return true
		}
	}
	return false
}
