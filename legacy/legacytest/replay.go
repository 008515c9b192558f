// Package legacytest helps to test servers of the original protocol. [Replay] checks a server
// against recorded transcripts of the original.
//
// This package is internal to pyvnode, and can change with every release.
//
// It also provides an in-memory [Ledger] and [Accounts], a data directory written by the original
// server ([DataRoot]), and [Peer], a client that can send invalid input.
package legacytest

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"pyvnode/ledger/record"
)

// transcripts are recordings of the original server in development mode: eight cases against one
// data directory.
//
//go:embed testdata/transcripts.json
var transcripts []byte

type recordedCase struct {
	Case     string
	Steps    []recordedStep
	Sessions map[string]recordedSession
}

type recordedSession struct {
	Encrypted       any // true, false, or a note that a step starts the session
	Login           []string
	OpensBeforeStep int `json:"opens_before_step"`
}

// recordedStep is a request with its response, a greeting, a transfer or a key exchange.
type recordedStep struct {
	Session           string
	Greeting          *typedValue
	Request           []typedValue
	Response          typedValue
	Upload, Download  string
	Bytes             int
	StartSession      *typedValue `json:"start_session"`
	StartSessionAgain *typedValue `json:"start_session_again"`
}

// Replay runs all recorded cases in order against a server in development mode with an empty data
// root, ledger and accounts. Each reply must match the recording in type and content. The
// exceptions in docs/design/original-protocol.md are not compared: connection and site IDs, `stat` fields
// other than mode and size, server paths, the order of listings, and the text after "on processing
// request.".
func Replay(t *testing.T, address string) {
	t.Helper()
	var cases []recordedCase
	if err := json.Unmarshal(transcripts, &cases); err != nil {
		t.Fatal(err)
	}
	r := &replay{address: address, ids: map[string]bool{}}
	for _, c := range cases {
		t.Run(c.Case, func(t *testing.T) { r.run(t, c) })
	}
	if r.steps != 218 {
		t.Errorf("replayed %d steps, want 218", r.steps)
	}
}

type replay struct {
	address string
	steps   int
	site    string          // the first site ID that the server reported
	ids     map[string]bool // connection IDs seen
	content []byte          // content of the last upload
}

func (r *replay) run(t *testing.T, c recordedCase) {
	open := map[string]*Peer{}
	for i, step := range c.Steps {
		for _, name := range sortedKeys(c.Sessions) {
			if s := c.Sessions[name]; s.OpensBeforeStep == i {
				open[name] = r.open(t, s)
			}
		}
		p := open[step.Session]
		if p == nil {
			t.Fatalf("step %d: session %q is not open", i, step.Session)
		}
		if problem := r.step(t, p, step); problem != "" {
			t.Errorf("step %d: %s", i, problem)
		}
		r.steps++
	}
}

func (r *replay) open(t *testing.T, s recordedSession) *Peer {
	p := Dial(t, r.address)
	id := connectionID(p)
	if id == "" || r.ids[id] {
		t.Errorf("greeting %s: the connection ID is empty or reused", Show(p.Greeting))
	}
	r.ids[id] = true
	if s.Encrypted == true {
		p.StartSession(t)
	}
	if s.Login != nil {
		p.Login(t, s.Login[0], s.Login[1])
	}
	return p
}

func connectionID(p *Peer) string {
	items := Items(p.Greeting)
	if len(items) != 3 {
		return ""
	}
	id, _ := items[2].(record.Text)
	return string(id)
}

// step runs one step and describes any mismatch in the reply.
func (r *replay) step(t *testing.T, p *Peer, step recordedStep) string {
	switch {
	case step.Greeting != nil:
		return r.compare(p, "hello", step.Greeting.Value, p.Greeting)
	case step.StartSession != nil:
		return r.compare(p, "sess", step.StartSession.Value, p.StartSession(t))
	case step.StartSessionAgain != nil:
		before := p.Key
		problem := r.compare(p, "sess", step.StartSessionAgain.Value, p.StartSession(t))
		if p.Key == before {
			problem += " the key has not changed"
		}
		return problem
	case step.Upload != "":
		name, _, _ := strings.Cut(step.Upload, " ") // a repeated upload is labelled "(again)"
		r.content = make([]byte, step.Bytes)
		random := rand.New(rand.NewPCG(uint64(r.steps), 0))
		for i := range r.content {
			r.content[i] = byte(random.Uint32())
		}
		return r.compare(p, "fput", step.Response.Value, p.Upload(t, name, r.content))
	case step.Download != "":
		content, reply := p.Download(t, step.Download)
		if !bytes.Equal(content, r.content) {
			return fmt.Sprintf("downloaded %d bytes that differ from the %d uploaded", len(content), len(r.content))
		}
		return r.compare(p, "fget", step.Response.Value, reply)
	}
	request := record.List(values(step.Request))
	if err := p.Send(request); err != nil && !Equal(step.Response.Value, disconnected) {
		return err.Error()
	}
	reply, err := p.Receive()
	if err != nil {
		return fmt.Sprintf("%s: %v", Show(request), err)
	}
	name, _ := request[0].(record.Text)
	if problem := r.compare(p, string(name), step.Response.Value, reply); problem != "" {
		return fmt.Sprintf("%s: %s", Show(request), problem)
	}
	return ""
}

// disconnected is sent unprompted after the third failed password. The server never read the
// request recorded with it.
var disconnected = record.List{record.Text("ERR"), record.Text("Disconnected.")}

// Equal reports whether two values are the same in type and content.
func Equal(a, b record.Value) bool {
	return a != nil && b != nil && record.Equal(a, b)
}

const recordedSite = "50541286-29cb-48db-87a4-c6081b6f351a"

// compare describes how a reply differs from the recorded one, or returns "". The two must have the
// same type and items, except for these:
//
//   - A listing may have any order: [OK b a] matches [OK a b].
//   - In the reply to stat, any number may stand for an ID, a link count or a time.
//   - Where the original's error showed a path on the server, any text without a path matches.
//   - The text after "on processing request." may be anything.
//   - The site ID may be any UUID, but must not change during the replay.
//   - The connection ID must be the one that greeted p.
func (r *replay) compare(p *Peer, command string, recorded, reply record.Value) string {
	want := slices.Clone(Items(recorded))
	got := slices.Clone(Items(reply))
	differ := fmt.Sprintf("got %s, want %s", Show(reply), Show(recorded))
	if fmt.Sprintf("%T", recorded) != fmt.Sprintf("%T", reply) || len(want) != len(got) {
		return differ
	}

	isOK := IsOK(recorded)
	switch {
	case isOK && slices.Contains(listingCommands, command):
		sortTexts(want)
		sortTexts(got)
	case isOK && command == "stat":
		if !acceptStatNumbers(want, got) {
			return differ
		}
	case command == "stat" && strings.Contains(Show(want[1]), "<dataroot>"):
		if strings.Contains(Show(got[1]), "/") {
			return "the reply shows a path: " + Show(reply)
		}
		got[1] = want[1]
	case len(want) == 3 && want[1] == record.Text("on processing request."):
		got[2] = want[2]
	}

	if !r.expectOwnSite(want, got) {
		return differ
	}
	if isOK && slices.Contains(connectionIDCommands, command) {
		want[len(want)-1] = record.Text(connectionID(p))
	}

	if !slices.EqualFunc(want, got, record.Equal) {
		return differ
	}
	return ""
}

var (
	// listingCommands reply with names in no particular order.
	listingCommands = []string{"ls", "lsd", "dir"}
	// connectionIDCommands end their reply with the connection ID.
	connectionIDCommands = []string{"hello", "helo", "ver", "id", "quit"}
)

// acceptStatNumbers copies from want to got the fields of a stat reply that depend on the machine.
// It reports false if one of them is not a number in got.
func acceptStatNumbers(want, got []record.Value) bool {
	const modeField, sizeField = 2, 8
	for i := modeField + 1; i < len(got); i++ {
		if i == sizeField {
			continue
		}
		if text, _ := got[i].(record.Text); !decimal.MatchString(string(text)) {
			return false
		}
		got[i] = want[i]
	}
	return true
}

// expectOwnSite replaces the recorded site ID in want by the first one that the server reported. It
// reports false if got has no UUID in that place.
func (r *replay) expectOwnSite(want, got []record.Value) bool {
	for i := range want {
		if want[i] != record.Text(recordedSite) {
			continue
		}
		text, _ := got[i].(record.Text)
		if _, err := uuid.Parse(string(text)); err != nil {
			return false
		}
		if r.site == "" {
			r.site = string(text)
		}
		want[i] = record.Text(r.site)
	}
	return true
}

var decimal = regexp.MustCompile(`^[0-9]+$`)

func sortTexts(values []record.Value) {
	slices.SortFunc(values, func(a, b record.Value) int { return strings.Compare(Show(a), Show(b)) })
}

func sortedKeys[V any](m map[string]V) []string {
	keys := make([]string, 0, len(m))
	for k := range m {
		keys = append(keys, k)
	}
	slices.Sort(keys)
	return keys
}
