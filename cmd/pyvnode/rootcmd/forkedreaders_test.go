package rootcmd

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/legacy"
	"pyvnode/legacy/client"
	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

// Nodes that received the same forks in different orders show the same records through every front end.
func TestEqualDigestsShowEqualRecords(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "mallory", "trudy")))

	for seed := range uint64(ledgertest.Number(t, "PYVNODE_HISTORIES", 2)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			early, late := joinedNode(t, g), joinedNode(t, g)
			want := receiveForks(t, early.dir, rand.New(rand.NewPCG(seed, 5)))

			file := filepath.Join(t.TempDir(), "all.entries")
			early.run("export", "--raw", "--output", file)
			late.run("import", file)

			for name, n := range map[string]*garbled{"early": early, "late": late} {
				for frontEnd, answer := range askEveryFrontEnd(t, n) {
					if got := headersIn(answer); !slices.Equal(got, want) {
						t.Errorf("the %s node, %s: got %d records, want %d:\n%.500s", name, frontEnd, len(got), len(want), answer)
					}
				}
			}
		})
	}
}

func joinedNode(t *testing.T, g *ledger.Genesis) *garbled {
	dir, err := os.MkdirTemp("", "f") // short enough for a socket
	nodetest.Must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })

	_, err = node.DataDir(dir).Join(t.Context(), g)
	nodetest.Must(t, err)
	return &garbled{t: t, dir: dir}
}

// receiveForks fills a ledger with forked logs, and returns the record headers that its digest covers.
func receiveForks(t *testing.T, dir string, random *rand.Rand) (headers []string) {
	d, _, err := store.OpenDir(t.Context(), dir, store.DirOptions{})
	nodetest.Must(t, err)
	defer func() { nodetest.Must(t, d.Close()) }()

	arrival := storetest.NewArrival(d.Store, random, ledgertest.Forks(t, d.Genesis(), random, 50))
	for arrival.Step(t) {
	}
	t.Logf("%d logs are frozen", len(d.Evidence()))

	for e, err := range d.Chain(t.Context()) {
		nodetest.Must(t, err)
		headers = append(headers, e.Header.RecordUUID.String())
	}
	slices.Sort(headers)
	return headers
}

var headerPattern = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

func headersIn(text string) []string {
	return slices.Compact(slices.Sorted(slices.Values(headerPattern.FindAllString(text, -1))))
}

// askEveryFrontEnd asks for all records in every way, first of the stopped node and then of the running one.
func askEveryFrontEnd(t *testing.T, n *garbled) map[string]string {
	answers := map[string]string{}
	runCommands := func(state string) {
		for _, command := range []string{"list", "list --by time", "list --by arrival", "export"} {
			answers[state+command] = n.run(strings.Fields(command)...)
		}
	}

	runCommands("stopped: ")
	s := webtest.RunSite(t, n.dir, web.Options{}, func(o *node.RunOptions) {
		o.Legacy = &legacy.Options{Address: "127.0.0.1:0", Dir: t.TempDir(), ThrottleOff: true}
	})
	runCommands("running: ")

	browser, program := s.Officer("olga", users.Officer), s.As("app", 0)
	for _, path := range []string{"/records?rows=100", "/records?rows=100&kind=vote", "/records?rows=100&from=2000-01-01"} {
		answers["console "+path] = s.Get(browser, path).Text
		answers["API "+path] = program.Get(path[1:]).Text
	}

	program.Send(http.MethodPost, "search", `{"text":"voter"}`).Want(t, http.StatusAccepted)
	for !t.Failed() && !strings.Contains(answers["search"], `"under_way":false`) {
		answers["search"] = program.Get("search").Want(t, http.StatusOK).Text
	}

	answers["original client"] = listAsOriginalClient(t, s.Node.Status().Legacy)
	return answers
}

func listAsOriginalClient(t *testing.T, address string) string {
	c, err := client.Dial(t.Context(), address, client.Options{})
	nodetest.Must(t, err)
	defer func() { _ = c.Close() }()
	nodetest.Must(t, c.StartSession(t.Context()))
	nodetest.Must(t, c.Login(t.Context(), "app", webtest.Password))

	reply, err := c.Do(t.Context(), "rlist", "vote", 0.0, 4e9)
	nodetest.Must(t, err)
	return fmt.Sprint(reply)
}
