package node

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/apps/ballots"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// benchMembers returns the size of a benchmark's meeting.
func benchMembers(b *testing.B) int {
	b.Helper()
	return ledgertest.Number(b, "PYVNODE_ENTRIES", 20)
}

// fullHall starts a meeting with default settings, at which all members are present.
func fullHall(b *testing.B, parties, members int) *meetingRig {
	b.Helper()
	r := newMeetingRig(b, parties, false)
	r.convene(ballots.BallotDraft{Meeting: new(ballots.DraftMeeting)}, members, nil)
	r.attend(voterIDs(0, members), nil)
	return r
}

// allVote has every member vote at the office's node, sixteen at a time. One in three votes against.
func (r *meetingRig) allVote(members int) {
	var next atomic.Int64
	var all sync.WaitGroup
	for range 16 {
		all.Go(func() {
			for i := int(next.Add(1) - 1); i < members; i = int(next.Add(1) - 1) {
				if err := r.send(0, r.key(voterID(i)), false, election.ActionCast, []string{"yes", "yes", "no"}[i%3]); err != nil {
					r.Errorf("%s: %v", voterID(i), err)
					return
				}
			}
		})
	}
	all.Wait()
}

// timeClose returns the time from the chair's click until the projector has the correct result.
func (r *meetingRig) timeClose(members int) time.Duration {
	start := time.Now()
	r.chair(ballots.Chairing{Action: ballots.ChairClose, NoWait: true})
	result := r.counted(0)
	took := time.Since(start)
	r.want(result, fmt.Sprintf("yes %d, no %d, abstain 0 of %d: carried", members-members/3, members/3, members))
	return took
}

// BenchmarkMeetingResult closes a secret item right after its last vote. All nodes share this process.
func BenchmarkMeetingResult(b *testing.B) {
	for _, c := range []struct {
		name             string
		parties, offline int
	}{{"one-party", 1, 0}, {"three-parties", 3, 0}, {"one-of-three-offline", 3, 1}} {
		b.Run(c.name, func(b *testing.B) {
			members := benchMembers(b)
			r := fullHall(b, c.parties, members)
			var slowest time.Duration
			for i := range b.N {
				r.add(motion(fmt.Sprint("Motion ", i), true))
				r.open()
				r.allVote(members)
				if c.offline > 0 {
					r.stop(c.parties - 1)
				}
				slowest = max(slowest, r.timeClose(members))
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(slowest.Seconds(), "s-to-result")
		})
	}
}

// BenchmarkMeetingPhones opens a secret item while every member's phone waits on its own HTTP
// connection. It measures until the last phone knows of the item, and until it has its ballot paper.
func BenchmarkMeetingPhones(b *testing.B) {
	for _, c := range []struct {
		name      string
		parties   int
		announced bool
	}{
		{"one-party", 1, false}, {"one-party-announced", 1, true},
		{"three-parties", 3, false}, {"three-parties-announced", 3, true},
	} {
		b.Run(c.name, func(b *testing.B) {
			members := benchMembers(b)
			r := fullHall(b, c.parties, members)
			var told, ready time.Duration
			for i := range b.N {
				r.add(motion(fmt.Sprint("Motion ", i), true))
				if c.announced {
					r.chair(ballots.Chairing{Action: ballots.ChairAnnounce})
				}
				t, p := r.openToPhones(members)
				told, ready = max(told, t), max(ready, p)
				r.chair(ballots.Chairing{Action: ballots.ChairStop})
				r.chair(ballots.Chairing{Action: ballots.ChairWithdraw})
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(told.Seconds(), "s-to-notice")
			b.ReportMetric(ready.Seconds(), "s-to-paper")
		})
	}
}

// openToPhones opens the next item, and returns when the last phone knew of it and had its paper.
func (r *meetingRig) openToPhones(members int) (told, ready time.Duration) {
	api := strings.TrimSuffix(r.nodes[0].pages.cast.URL(), "/") + "/api/v1/"
	var waiting, done sync.WaitGroup
	toldAt, readyAt := make([]time.Time, members), make([]time.Time, members)
	for i := range members {
		waiting.Add(1)
		done.Go(func() {
			phone := &http.Client{Transport: new(http.Transport)}
			defer phone.CloseIdleConnections()
			var state struct{ Tag, Open string }
			err := getJSON(r.Context(), phone, api+"meetings/"+r.id.String(), &state)
			for waiting.Done(); err == nil && state.Open == ""; {
				err = getJSON(r.Context(), phone, api+"meetings/"+r.id.String()+"?after="+state.Tag, &state)
			}
			var paper struct{ Election string }
			if toldAt[i] = time.Now(); err == nil {
				err = getJSON(r.Context(), phone, api+"cards/"+state.Open+"/"+election.CardKeyOf(r.key(voterID(i))).String(), &paper)
			}
			if readyAt[i] = time.Now(); err != nil || paper.Election == "" {
				r.Errorf("phone %d has no ballot paper: %v", i, err)
			}
		})
	}
	waiting.Wait()
	time.Sleep(time.Second) // until their long polls have arrived
	start := time.Now()
	r.chair(ballots.Chairing{Action: ballots.ChairOpen})
	done.Wait()
	return slices.MaxFunc(toldAt, time.Time.Compare).Sub(start), slices.MaxFunc(readyAt, time.Time.Compare).Sub(start)
}

func getJSON(ctx context.Context, c *http.Client, url string, into any) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	answer, err := c.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = answer.Body.Close() }()
	body, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s %v", answer.Status, body, err)
	}
	return json.Unmarshal(body, into)
}

// BenchmarkMeetingDay holds one item for every 50 members on one node. Every second item is secret, and
// all members vote in each. Time and memory include the members' encryption.
func BenchmarkMeetingDay(b *testing.B) {
	members := benchMembers(b)
	for range b.N {
		start := time.Now()
		r := fullHall(b, 1, members)
		items := max(2, members/50)
		for i := range items {
			r.add(motion(fmt.Sprint("Motion ", i), i%2 == 0))
		}
		var opening, voting, closing time.Duration
		for range items {
			click := time.Now()
			r.open()
			opened := time.Now()
			r.allVote(members)
			opening, voting = max(opening, opened.Sub(click)), max(voting, time.Since(opened))
			closing = max(closing, r.timeClose(members))
		}
		b.ReportMetric(time.Since(start).Seconds(), "s-in-all")
		r.stop(0)
		restart := time.Now()
		r.start(0)
		r.counted(0)
		b.ReportMetric(time.Since(restart).Seconds(), "s-to-restart")
		b.ReportMetric(opening.Seconds(), "s-slowest-opening")
		b.ReportMetric(voting.Seconds(), "s-slowest-voting")
		b.ReportMetric(closing.Seconds(), "s-slowest-result")
		b.ReportMetric(float64(items), "items")
	}
	b.ReportMetric(0, "ns/op")
	status, _ := os.ReadFile("/proc/self/status") // Linux only
	if _, rest, ok := strings.Cut(string(status), "VmHWM:"); ok {
		kib, err := strconv.ParseFloat(strings.Fields(rest)[0], 64)
		must(b, err)
		b.ReportMetric(kib/1024, "MiB-peak")
	}
}
