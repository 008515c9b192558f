package node

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/base/settings"
	"pyvnode/node/frontend/reach"
	"pyvnode/p2p"
	"pyvnode/p2p/relay"
)

// BenchmarkMeetingCrowd has a newcomer load the page, check in and vote, while all other members'
// phones wait before check-in and one visitor holds 500 unfinished uploads. The phones share an
// address, as behind a hall's router. It needs all of 127.0.0.0/8 on loopback, as on Linux.
func BenchmarkMeetingCrowd(b *testing.B) {
	for _, way := range []string{"direct", "relay"} {
		b.Run(way, func(b *testing.B) {
			phones := benchMembers(b)
			r := newMeetingRig(b, 1, false)
			site := r.publish(way == "relay")
			r.convene(ballots.BallotDraft{Meeting: new(ballots.DraftMeeting)}, phones+1, nil)
			r.add(motion("Accounts", false))
			failed := r.waitAtDoor(site, phones)
			r.holdUploads(site, 500)

			var page time.Duration
			for range 10 {
				start := time.Now()
				r.loadPage(site)
				page = max(page, time.Since(start))
			}
			checkIn := r.voteAt(site, voterID(phones), election.AttendancePresent)
			r.follow(0, func(s *ballots.MeetingState) bool { return s.Attendance.Present.Number == 1 })
			start := time.Now()
			r.loadPage(site) // the check-in has just woken every phone
			woken := time.Since(start)
			r.open()
			vote := r.voteAt(site, voterID(phones), "yes")
			r.want(r.close(), "yes 1, no 0, abstain 0 of 1: carried")

			b.ReportMetric(0, "ns/op")
			b.ReportMetric(page.Seconds(), "s-to-page")
			b.ReportMetric(woken.Seconds(), "s-to-page-woken")
			b.ReportMetric(checkIn.Seconds(), "s-to-check-in")
			b.ReportMetric(vote.Seconds(), "s-to-vote")
			b.ReportMetric(float64(failed.Load()), "failed-requests")
		})
	}
}

// publish gives the office a public address, its own or a relay's, and returns it.
func (r *meetingRig) publish(viaRelay bool) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(r, err)
	must(r, l.Close())
	site := "http://" + l.Addr().String()
	choice := site
	if viaRelay {
		address, err := settings.ParseAddress(site)
		must(r, err)
		options := p2p.RelayOptions{Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Logger: quietLog}
		server, err := StartRelay(r.Context(), r.TempDir(), options, reach.Config{Address: address})
		must(r, err)
		r.Cleanup(func() { must(r, server.Close()) })
		code, err := relay.ParseCode(server.Code())
		must(r, err)

		r.stop(0)
		r.options[0].Network.Relays = append(r.options[0].Network.Relays, code)
		r.start(0)
		choice = "via:relay"
	}
	r.until("the address works", func() bool {
		a, err := r.nodes[0].Address().Choose(r.Context(), choice)
		return err == nil && a.Works()
	})
	return site
}

// waitAtDoor starts phones that poll and look up their cards, as attendee.js does while others
// check in. It counts their failed requests.
func (r *meetingRig) waitAtDoor(site string, phones int) *atomic.Int64 {
	ctx, stop := context.WithCancel(r.Context())
	var all sync.WaitGroup
	r.Cleanup(all.Wait)
	r.Cleanup(stop)

	// Twice as often as a phone asks by itself, which allows for four arrivals a second.
	recheck := max(5*time.Second, time.Duration(phones)*15*time.Millisecond)
	sleep := func(d time.Duration) {
		select {
		case <-time.After(d):
		case <-ctx.Done():
		}
	}
	seated, seat := context.WithCancel(ctx)
	var failed atomic.Int64
	poll := site + "/api/v1/meetings/" + r.id.String() + "?language=en&view=door&after="
	for i := range phones {
		card := election.CardKeyOf(r.key(voterID(i)))
		phone := &http.Client{Transport: new(http.Transport)}
		var state struct{ Tag string }
		must(r, getJSON(ctx, phone, poll, &state))
		all.Go(func() {
			defer phone.CloseIdleConnections()
			for ctx.Err() == nil {
				sleep(time.Second)
				if getJSON(ctx, phone, poll+state.Tag, &state) != nil {
					failed.Add(1)
				}
			}
		})
		all.Go(func() {
			<-seated.Done()
			sleep(recheck * time.Duration(i) / time.Duration(phones))
			for ; ctx.Err() == nil; sleep(recheck) {
				if getJSON(ctx, phone, fmt.Sprintf("%s/api/v1/cards/%v/%v", site, r.id, card), new(struct{})) != nil {
					failed.Add(1)
				}
			}
		})
	}
	seat()
	sleep(3 * time.Second) // until the load is steady
	return &failed
}

func (r *meetingRig) holdUploads(site string, n int) {
	host := strings.TrimPrefix(site, "http://")
	visitor := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 9)}}
	for range n {
		c, err := visitor.Dial("tcp", host)
		must(r, err)
		r.Cleanup(func() { _ = c.Close() })
		_, err = fmt.Fprintf(c, "POST /api/v1/votes HTTP/1.1\r\nHost: %s\r\nContent-Length: 500\r\n\r\n{", host)
		must(r, err)
	}
}

func (r *meetingRig) bodyOf(response *http.Response, err error) []byte {
	must(r, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		r.Fatalf("%s: %s %s %v", response.Request.URL, response.Status, body, err)
	}
	return body
}

var assetLink = regexp.MustCompile(`"(/[^"]+\.(?:js|css))"`)

// loadPage fetches the voting page and the scripts and styles that it names, on a new connection.
func (r *meetingRig) loadPage(site string) {
	phone := &http.Client{Transport: new(http.Transport)}
	defer phone.CloseIdleConnections()
	assets := assetLink.FindAllSubmatch(r.bodyOf(phone.Get(site+"/en")), -1)
	if len(assets) == 0 {
		r.Fatal("the page names no script")
	}
	for _, link := range assets {
		r.bodyOf(phone.Get(site + string(link[1])))
	}
}

// voteAt checks a member in, or votes on the open item, and returns the time of the HTTP requests.
func (r *meetingRig) voteAt(site, voter, choice string) time.Duration {
	key := r.key(voter)
	card := election.CardKeyOf(key)
	p, s, err := r.sign(0, key, choice == election.AttendancePresent, election.ActionCast, choice)
	must(r, err)
	body, err := json.Marshal(casting.Request{Ballot: p.Definition.ID, Card: &card, Statement: s, Wait: casting.Recorded})
	must(r, err)

	phone := &http.Client{Transport: new(http.Transport)}
	defer phone.CloseIdleConnections()
	start := time.Now()
	r.bodyOf(phone.Get(fmt.Sprintf("%s/api/v1/cards/%v/%v", site, p.Definition.ID, card)))
	r.bodyOf(phone.Post(site+"/api/v1/votes", "application/json", bytes.NewReader(body)))
	return time.Since(start)
}
