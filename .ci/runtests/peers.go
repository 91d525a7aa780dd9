package main

import (
	"regexp"
	"slices"
	"strings"

	"redislab/node/testkit/testset"
)

// maxRetries is the number of failures above which chance is an unlikely cause.
const maxRetries = 10

// retry runs the failed tests again if each of them has used a peer. If all pass then, they count as passed.
func (r runner) retry(first *results, flags []string) {
	failures := first.failures()
	innermost := slices.DeleteFunc(slices.Clone(failures), func(f *result) bool {
		isSubtest := func(other *result) bool { return f.name != other.name && f.contains(other.testID) }
		return slices.ContainsFunc(failures, isSubtest)
	})
	lacksPeer := func(f *result) bool { return !first.usedPeer(f.testID) }
	if len(innermost) == 0 || len(innermost) > maxRetries || slices.ContainsFunc(innermost, lacksPeer) {
		return
	}
	for _, f := range first.failed() {
		if f.says("WARNING: DATA RACE") || f.says("panic") || f.says("fatal error: ") {
			first.printf("no second run: %s reports a data race or a panic\n", f)
			return
		}
	}
	for _, f := range innermost {
		first.printf("\n%s has failed against a real peer, and runs once more\n", f)
		second := newResults(r.out, 1, first.isVerbose)
		args := slices.Concat([]string{f.pkg, "-count=1"}, flags, []string{"-test.run=" + only(f.name)})
		err := r.goTest(second, args)
		if again := second.latest[f.testID]; err != nil || again == nil || again.end != actionPass {
			first.printf("%s has not passed the second time either\n", f)
			return
		}
	}
	first.printf("FLAKY: these tests failed against a real peer, and passed the second time:\n")
	for _, f := range innermost {
		first.printf("    %s\n", f)
	}
	for _, f := range first.failed() {
		f.end = actionPass
	}
}

// usedPeer reports whether a test, or a test above it, has said that it uses a peer.
func (rs *results) usedPeer(id testID) bool {
	return id.name != "" && slices.ContainsFunc(rs.all, func(r *result) bool {
		return r.contains(id) && r.says(testset.UsesPeerLog)
	})
}

// only returns the pattern of -run for one test.
func only(name string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^") + "$"
}

// checkPeers lists the tests that have missed a peer. If the run needs its peers, they count as failed.
func (r runner) checkPeers(all *results) {
	for _, test := range all.all {
		for _, line := range test.output {
			_, why, isMissing := strings.Cut(line, testset.MissingPeerLog)
			if !isMissing {
				continue
			}
			all.printf("SKIPPED for a missing peer: %s: %s\n", test, strings.TrimSpace(why))
			if r.needsPeers {
				test.end = actionFail
			}
		}
	}
}
