package node

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"testing"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/services/audience"
)

// BenchmarkPrivateVoting casts secret votes over HTTP in a public and a private network. They take
// turns, so that both meet the same load. Every private vote includes a login, which a meeting
// needs only once. Encryption is not timed.
func BenchmarkPrivateVoting(b *testing.B) {
	members := benchMembers(b)
	var took [2]time.Duration
	for range b.N {
		var rigs [2]*meetingRig
		for i := range rigs {
			r := newMeetingRig(b, 1, false, privateIf(i == 1))
			r.convene(ballots.BallotDraft{Meeting: new(ballots.DraftMeeting)}, members, nil)
			r.attend(voterIDs(0, members), nil)
			r.add(motion("Roof", true))
			r.open()
			rigs[i] = r
		}
		for voter := range members {
			for i, r := range rigs {
				took[i] += r.timeWebVote(voterID(voter))
			}
		}
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(float64(members*b.N)/took[0].Seconds(), "public-votes/s")
	b.ReportMetric(float64(members*b.N)/took[1].Seconds(), "private-votes/s")
}

// timeWebVote returns how long the API requests of one voter's browser take.
func (r *meetingRig) timeWebVote(voter string) time.Duration {
	key, site := r.key(voter), r.nodes[0].pages.cast.URL()
	card := election.CardKeyOf(key)
	_, s, err := r.sign(0, key, false, election.ActionCast, "yes")
	must(r, err)
	vote, err := json.Marshal(casting.Request{Ballot: s.Ballot, Card: &card, Statement: s})
	must(r, err)
	var challenge string // comes with the page
	if gate := r.nodes[0].visitors; gate != nil {
		challenge = gate.Challenge(time.Now())
	}

	start := time.Now()
	var login struct{ Pass string }
	if challenge != "" {
		answer, err := json.Marshal(audience.NewLogin(challenge, key, &r.id))
		must(r, err)
		must(r, json.Unmarshal(r.post(site+"/api/v1/passes", answer), &login))
	}
	for _, path := range []string{fmt.Sprintf("cards/%v/%v", r.id, card), "meetings/" + r.id.String(), fmt.Sprintf("cards/%v/%v", s.Ballot, card)} {
		must(r, getJSON(r.Context(), http.DefaultClient, site+"/api/v1/"+path+"?pass="+login.Pass, new(struct{})))
	}
	r.post(site+"/api/v1/votes", vote)
	return time.Since(start)
}

func (r *meetingRig) post(url string, request []byte) []byte {
	response, err := http.Post(url, "application/json", bytes.NewReader(request))
	must(r, err)
	body, err := io.ReadAll(response.Body)
	must(r, errors.Join(err, response.Body.Close()))
	if response.StatusCode != http.StatusOK {
		r.Fatalf("%s: %s", response.Status, body)
	}
	return body
}
