package api_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/api"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/nodetest"
)

// must returns the value of a call that the test needs to succeed.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func equal[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func contains(t *testing.T, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("%q does not contain %q", got, want)
	}
}

func failsWith(t *testing.T, err error, reason string) {
	t.Helper()
	if err == nil {
		t.Errorf("no error, want %s", reason)
		return
	}
	equal(t, api.Explain(err).Reason, reason)
}

func tempFile(t *testing.T, content []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	nodetest.Must(t, os.WriteFile(path, content, 0o600))
	return path
}

// party is an open ledger, with the reader and writer that a program would build for it.
type party struct {
	dir     string
	own     ledger.Origin
	store   *store.Store
	genesis *ledger.Genesis
	reader  *api.Reader
	writer  *api.Writer
	close   func() error
}

// newParty opens the ledger of the first member of a network in which all members cosign.
func newParty(t *testing.T, members ...string) *party {
	t.Helper()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc(members...)))
	n := nodetest.Opened(t, g, store.Options{Key: ledgertest.Key(members[0])})
	writer := api.NewWriter(g, api.SubmitTo(n.S.Submit), authority.Author{Operator: true})

	return &party{
		dir:     n.Dir,
		own:     n.Own,
		store:   n.S,
		genesis: g,
		reader:  api.NewReader(n.S, &n.Own),
		writer:  writer.Serving(api.NewDesk(n.S, n.Own)),
		close:   n.Close,
	}
}

// note stores a record, and returns its entry.
func (p *party) note(t *testing.T, text string) *ledger.Entry {
	t.Helper()
	in := api.Input{Kind: "note", Text: ledgertest.Fresh(t, ledgertest.Texts("text", text))}
	out := must(p.writer.WriteOne(t.Context(), in))
	return must(p.store.Get(t.Context(), store.Ref{Origin: p.own, Seq: out.Ack.Seq})).Entry
}

func TestEveryFunctionIsCalled(t *testing.T) {
	var tests []byte
	for _, file := range must(filepath.Glob("*_test.go")) {
		tests = append(tests, must(os.ReadFile(file))...)
	}

	exported := regexp.MustCompile(`(?m)^func ([A-Z]\w*)`)
	for _, match := range exported.FindAllSubmatch(must(os.ReadFile("api.go")), -1) {
		if !bytes.Contains(tests, fmt.Appendf(nil, "api.%s(", match[1])) {
			t.Errorf("no test calls %s", match[1])
		}
	}
}
