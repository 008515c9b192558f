package casting

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/network"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/p2p/p2ptest"
)

// simulated makes a world and a voter's program in fake time.
func simulated(t *testing.T, o worldOptions) (*world, *Client) {
	t.Helper()
	sim := p2ptest.NewSim(t, 1)
	t.Cleanup(sim.Close)
	o.host = sim.Host("node", ledgertest.Key("node"))
	t.Cleanup(func() { _ = o.host.Close() })
	w := newWorld(t, o)
	c := &Client{host: sim.Host("voter", ledgertest.Key("voter")), to: sim.Info("node")}
	t.Cleanup(func() { _ = c.Close() })
	if err := c.host.Connect(t.Context(), c.to); err != nil {
		t.Fatal(err)
	}
	return w, c
}

// TestRegistrationLimit: with one card a node can be made to store some statements at once, and
// then one a minute.
func TestRegistrationLimit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, c := simulated(t, worldOptions{cards: 2})
		send := func(card int) error {
			_, err := c.Send(t.Context(), w.g, w.next(w.paper(c, card), card, election.ActionCast, nil, time.Now()), w.card(card), Recorded)
			return err
		}
		for i := range registrationBurst {
			if err := send(0); err != nil {
				t.Fatalf("statement %d: %v", i, err)
			}
		}
		if err := send(0); refusal(err) != RefusedTooMany {
			t.Errorf("one too many: %v", err)
		}
		if err := send(1); err != nil {
			t.Errorf("another card: %v", err)
		}
		time.Sleep(time.Minute)
		if err := send(0); err != nil {
			t.Errorf("a minute later: %v", err)
		}
		if err := send(0); refusal(err) != RefusedTooMany {
			t.Errorf("two a minute later: %v", err)
		}
	})
}

// Requests from one address are rate-limited, and are answered again a minute later.
func TestAddressLimit(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, c := simulated(t, worldOptions{})
		refused := 0
		begin := time.Now()
		for range addressBurst + 100 {
			if _, err := c.Ballot(t.Context(), ledger.Hash{}, w.ballot.ID); refusal(err) == RefusedTooMany {
				refused++
			} else if err != nil {
				t.Fatal(err)
			}
		}
		if most := addressBurst + int(time.Since(begin).Seconds()*addressRate) + 1; addressBurst+100-refused > most {
			t.Errorf("%d were answered in %v, at most %d are allowed", addressBurst+100-refused, time.Since(begin), most)
		}
		time.Sleep(time.Minute)
		if _, err := c.Ballot(t.Context(), ledger.Hash{}, w.ballot.ID); err != nil {
			t.Errorf("a minute later: %v", err)
		}
	})
}

// raw opens a stream and sends some bytes.
func raw(t *testing.T, c *Client, text string) network.Stream {
	t.Helper()
	s, err := c.host.NewStream(network.WithNoDial(t.Context(), "connected"), c.to.ID, ProtocolID)
	if err == nil {
		_, err = io.WriteString(s, text)
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestSlowClients: who does not send a whole request in time is answered and let go. Until then
// each takes one of the streams of its address.
func TestSlowClients(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, c := simulated(t, worldOptions{})
		begin := time.Now()
		var slow []network.Stream
		for range addressStreams {
			slow = append(slow, raw(t, c, `{"ballot":`))
		}
		time.Sleep(time.Second)
		if _, err := c.Ballot(t.Context(), ledger.Hash{}, w.ballot.ID); refusal(err) != RefusedBusy {
			t.Errorf("with all streams taken: %v", err)
		}
		for _, s := range slow {
			a, err := readAnswer(s)
			if err != nil || a.Refused == nil || a.Refused.Reason != RefusedMalformed {
				t.Fatalf("a slow request: %+v, %v", a, err)
			}
		}
		if took := time.Since(begin); took < requestTime || took > requestTime+2*time.Second {
			t.Errorf("slow requests were ended after %v", took)
		}
		if _, err := c.Ballot(t.Context(), ledger.Hash{}, w.ballot.ID); err != nil {
			t.Errorf("afterwards: %v", err)
		}
	})
}

// TestDripping: bytes that come one by one do not make the time longer.
func TestDripping(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		_, c := simulated(t, worldOptions{})
		begin := time.Now()
		s := raw(t, c, `{`)
		done := make(chan struct{})
		defer func() { <-done }()
		go func() {
			defer close(done)
			for range 100 {
				time.Sleep(time.Second)
				if _, err := s.Write([]byte(" ")); err != nil {
					return
				}
			}
		}()
		if a, err := readAnswer(s); err != nil || a.Refused == nil {
			t.Errorf("%+v, %v", a, err)
		}
		if took := time.Since(begin); took > requestTime+2*time.Second {
			t.Errorf("it took %v", took)
		}
	})
}

// TestWaitEnds: a stream waits for cosigners for a while only, and without a place not at all.
func TestWaitEnds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, c := simulated(t, worldOptions{})
		s := w.next(w.paper(c, 0), 0, election.ActionCast, nil, time.Now())
		took := func(want time.Duration) {
			t.Helper()
			begin := time.Now()
			r, err := c.Send(t.Context(), w.g, s, w.card(0), Safe)
			if err != nil || r.Level != Recorded {
				t.Fatalf("%+v, %v", r, err)
			}
			if took := time.Since(begin); took < want || took > want+2*time.Second {
				t.Errorf("it took %v, want about %v", took, want)
			}
		}
		took(waitTime)
		w.server.limits.mu.Lock()
		w.server.limits.waiting.all = allWaiting
		w.server.limits.mu.Unlock()
		took(0)
	})
}

// TestQueue: statements wait for their proof of work in a queue that has an end, and not for ever.
func TestQueue(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, c := simulated(t, worldOptions{cards: 3})
		w.server.storing.mint <- struct{}{} // as if one took very long
		send := func(card int) error {
			_, err := c.Send(t.Context(), w.g, w.next(w.paper(c, card), card, election.ActionCast, nil, time.Now()), w.card(card), Recorded)
			return err
		}
		begin := time.Now()
		if err := send(0); refusal(err) != RefusedBusy || time.Since(begin) < workTime {
			t.Errorf("after %v: %v", time.Since(begin), err)
		}
		w.server.storing.mu.Lock()
		w.server.storing.waiting = queue
		w.server.storing.mu.Unlock()
		begin = time.Now()
		if err := send(1); refusal(err) != RefusedBusy || time.Since(begin) > 2*time.Second {
			t.Errorf("after %v: %v", time.Since(begin), err)
		}
		w.server.storing.mu.Lock()
		w.server.storing.waiting = 0
		w.server.storing.mu.Unlock()
		<-w.server.storing.mint
		if err := send(0); err != nil {
			t.Errorf("when there is room again: %v", err)
		}
	})
}

// TestForget: what was stored is remembered until the count has come to it, and no longer.
func TestForget(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, c := simulated(t, worldOptions{})
		for range 3 {
			s := w.next(w.paper(c, 0), 0, election.ActionCast, nil, time.Now())
			if _, err := c.Send(t.Context(), w.g, s, w.card(0), Recorded); err != nil {
				t.Fatal(err)
			}
			time.Sleep(recentTime + time.Second)
		}
		w.server.storing.mu.Lock()
		defer w.server.storing.mu.Unlock()
		w.server.storing.forgetOld()
		if n, m := len(w.server.storing.flights), len(w.server.storing.done); n != 0 || m != 0 {
			t.Errorf("%d and %d are remembered", n, m)
		}
	})
}

// TestCloseEndsAll checks that closing a server ends waiting requests and all of its goroutines. A
// waiting client gets a reset, or an answer with the level reached so far, whichever is sent first.
func TestCloseEndsAll(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, c := simulated(t, worldOptions{})
		s := w.next(w.paper(c, 0), 0, election.ActionCast, nil, time.Now())
		done := make(chan *Receipt)
		go func() {
			receipt, _ := c.Send(t.Context(), w.g, s, w.card(0), Safe)
			done <- receipt
		}()
		time.Sleep(time.Second)
		begin := time.Now()
		w.server.Close()
		if took := time.Since(begin); took > time.Second {
			t.Errorf("it took %v to close", took)
		}
		if receipt := <-done; receipt != nil && receipt.Level != Recorded {
			t.Errorf("the waiting client was told that its vote is %s", receipt.Level)
		}
		if _, err := c.Ballot(t.Context(), ledger.Hash{}, w.ballot.ID); !unreachable(err) {
			t.Errorf("a server that is closed: %v", err)
		}
	})
}

// TestHostileRequests: whatever comes is answered with a refusal that says why.
func TestHostileRequests(t *testing.T) {
	t.Parallel()
	ballot := strings.Repeat("0", 64)
	for name, c := range map[string]struct {
		request string
		reason  RefusalReason
		says    string
	}{
		"nothing":                    {"", RefusedMalformed, "ends too early"},
		"no JSON":                    {"\x00\xff", RefusedMalformed, "not text in UTF-8"},
		"a list":                     {"[]", RefusedMalformed, "an object"},
		"two values":                 {"{}{}", RefusedMalformed, "'{'"},
		"deep":                       {strings.Repeat("[", MaxRequest), RefusedMalformed, "nested too deep"},
		"too long":                   {strings.Repeat(" ", MaxRequest+1), RefusedTooLong, "more than 49152 bytes"},
		"long without a vote":        {`{"ballot":"` + ballot + `"` + strings.Repeat(" ", election.MaxCast) + `}`, RefusedTooLong, "4096 are allowed"},
		"no hash":                    {`{"ballot":"zz"}`, RefusedMalformed, "content ID"},
		"a number":                   {`{"ballot":5}`, RefusedMalformed, "ballot"},
		"a key of small order":       {`{"ballot":"` + ballot + `","card":"01` + ballot[2:] + `"}`, RefusedMalformed, "card key"},
		"a wait for nothing":         {`{"ballot":"` + ballot + `","wait":"safe"}`, RefusedMalformed, "no statement"},
		"a level that is none":       {`{"wait":"soon"}`, RefusedMalformed, "recorded, backed"},
		"a statement without a card": {`{"ballot":"` + ballot + `","statement":{"ballot":"` + ballot + `"}}`, RefusedMalformed, "without the card"},
		"a negative number":          {`{"statement":{"n":-1}}`, RefusedMalformed, "n"},
		"a signature that is none":   {`{"statement":{"sig":"00"}}`, RefusedMalformed, "signature"},
	} {
		q, refused := readRequest(strings.NewReader(c.request))
		if refused == nil || refused.Reason != c.reason || !strings.Contains(refused.Message, c.says) {
			t.Errorf("%s: %+v, %+v", name, q, refused)
		}
	}
	if _, refused := readRequest(io.MultiReader(strings.NewReader("{"), failing{})); refused == nil {
		t.Error("a request that breaks off is taken")
	}
	if q, refused := readRequest(strings.NewReader(`{"ballot":"` + ballot + `","later":{"more":[]}}`)); refused != nil || q.Card != nil {
		t.Errorf("a request with more than is known: %+v", refused)
	}
}

type failing struct{}

func (failing) Read([]byte) (int, error) { return 0, errors.New("gone") }

func FuzzRequest(f *testing.F) {
	s := &election.Statement{Action: election.ActionCast, N: 1, Choices: election.Choices{"q": {"a"}}}
	key := election.NewCode().CardKey(ledger.Hash{}, record.ContentID{})
	card := election.CardKeyOf(key)
	if err := s.Sign(key); err != nil {
		f.Fatal(err)
	}
	good, _ := json.Marshal(&Request{Card: &card, Statement: s, Wait: Safe})
	f.Add(good)
	f.Add([]byte(`{"statement":{"choices":{"":[null]}}}`))
	f.Fuzz(func(t *testing.T, raw []byte) {
		q, refused := readRequest(bytes.NewReader(raw))
		if (q == nil) == (refused == nil) {
			t.Fatalf("%q: %+v, %+v", raw, q, refused)
		}
		if q == nil || q.Statement == nil {
			return
		}
		if again := *q.Statement; again.Validate() != nil || again.ID() != q.Statement.ID() || q.Card == nil {
			t.Fatalf("%q: %+v", raw, q)
		}
	})
}

// FuzzAnswer: no answer makes a client panic, or believe what is signed by nobody.
func FuzzAnswer(f *testing.F) {
	w := newWorld(f, worldOptions{secret: true})
	card := w.card(0)
	h, err := w.counts.Held(context.Background(), w.ballot.ID, &card)
	if err != nil {
		f.Fatal(err)
	}
	good, _ := json.Marshal(w.server.ballotAnswer(&Request{Rules: election.SealedRulesVersion}, h))
	f.Add(good)
	f.Add([]byte(`{"genesis":"e30=","statements":[{}]}`))
	f.Add([]byte(`{"refused":{}}`))
	f.Fuzz(func(t *testing.T, raw []byte) {
		a, err := readAnswer(bytes.NewReader(raw))
		if err != nil {
			return
		}
		p, err := new(paperCache).read(a, w.g.Network(), w.ballot.ID, &card)
		if err == nil && (p.Definition.Title != w.ballot.Title || len(p.Known) > 0 || (p.Open && p.Key.Election.Hash() != w.secret.Election.Hash())) {
			t.Fatalf("believed: %+v", p)
		}
	})
}
