//go:build unix

package e2e

import (
	"bytes"
	"errors"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/ipfs/go-datastore/query"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
	"pyvnode/node/core/datadir"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/p2p/netstatus"
)

// finding is what one way of checking says about one copy.
type finding struct {
	fails bool
	text  string
}

func reports(text string) finding { return finding{true, text} }
func says(text string) finding    { return finding{false, text} }

// Each way of checking either reports each kind of cheating, or says that it did not check for it.
func TestEveryCheckAgainstEveryCheat(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	c := newCheatingTest(t)
	c.makeCopies()
	c.openConsole()

	var (
		passes     = says("everything that was checked is as it must be")
		damaged    = reports("this copy is damaged")
		forked     = reports("no damage was found in this copy, but Elm signed two histories")
		bothBacked = reports("and cosigners backed both")
		falseTotal = reports("but the recount gives")

		noOthers       = says("not checked: whether other copies have newer or different entries")
		noResults      = says("not checked: vote totals, signed results and balances")
		doctorAlone    = says("It is not connected to any other")
		doctorNoResult = says("Not checked: hashes, signatures and results")
		alertAlone     = says(`reason="alone"`)
		alertNoResult  = says("No alert recounts")
		pythonNoOthers = says("whether this copy is complete and current")
	)
	type row struct{ audit, recount, against, console, doctor, alerts, python finding }
	damage := row{
		audit: damaged, recount: damaged, against: damaged, console: damaged,
		doctor: reports("damaged"), alerts: reports("the ledger is damaged"), python: reports("does not hold"),
	}

	for name, want := range map[string]row{
		"honest": {
			audit: passes, recount: says("Yes: 1 (motion carried)"), against: says("same"), console: says("the same as on this computer"),
			doctor: says("This computer works"), alerts: says("pyvnode_ledger_frozen_logs 0"), python: says("holds"),
		},
		"changed": damage,
		"cut":     damage,
		"stale": {
			audit: noOthers, recount: noOthers, against: reports("behind"), console: says("that this computer has"),
			doctor: doctorAlone, alerts: alertAlone, python: pythonNoOthers,
		},
		"rewritten": { // one branch of a fork, without evidence
			audit: noOthers, recount: noOthers, against: reports("fork"), console: reports("Elm signed two histories"),
			doctor: doctorAlone, alerts: alertAlone, python: pythonNoOthers,
		},
		"forked": {
			audit: forked, recount: forked, against: forked, console: reports("but Elm signed two histories"),
			doctor: reports("Elm signed two histories"), alerts: reports("frozen-log"), python: reports("signed two histories"),
		},
		"two-confirmed": {
			audit: bothBacked, recount: bothBacked, against: bothBacked, console: bothBacked,
			doctor: reports("both backed"), alerts: reports(`reason="alarm"`), python: reports("signed two histories"),
		},
		"two-confirmed-removed": {
			audit: bothBacked, recount: bothBacked, against: bothBacked, console: bothBacked,
			doctor: reports("both backed"), alerts: reports(`reason="alarm"`), python: says("whether two branches were confirmed"),
		},
		"false-result": {
			audit: noResults, recount: falseTotal, against: reports(noResults.text), console: falseTotal,
			doctor: doctorNoResult, alerts: alertNoResult, python: says("signed results"),
		},
	} {
		check := func(way string, got, want finding) {
			if got.fails != want.fails || !strings.Contains(strings.Join(strings.Fields(got.text), " "), want.text) {
				t.Errorf("%s, %s: want %+v, got failure %v:\n%s", name, way, want, got.fails, got.text)
			}
		}
		suspect := c.copies[name]
		file := exportOf(suspect)

		check("audit of the file", c.run(c.reference, "audit", file), want.audit)
		check("audit of the directory", c.run(suspect, "audit"), want.audit)
		check("recount", c.run(c.reference, "audit", "--recount", file), want.recount)
		check("audit against a node", c.run(suspect, "audit", "--against", c.reference.tcp()), want.against)
		check("console", c.checkInConsole(file), want.console)
		check("Python", runCheck(t, exec.Command(c.python, "-B", c.verifier, "export", file)), want.python)

		check("doctor of the stopped node", c.doctor(suspect), stoppedDoctor(want.doctor))
		if want == damage { // the node refuses to start, which raises the alert PyvnodeDown
			check("alerts", c.run(suspect, "run"), want.alerts)
			continue
		}

		suspect.start("--metrics", "127.0.0.1:0")
		check("audit of the running node", c.run(suspect, "audit"), want.audit)
		check("doctor", c.doctor(suspect), want.doctor)
		check("alerts", c.alerts(suspect), want.alerts)
		suspect.stop()
	}

	c.reference.stop()
	c.ps.all = nil // their directories rightly hold more files than nothingLeft allows
}

// stoppedDoctor adapts an expectation of doctor to a stopped node, which knows nothing of its peers.
func stoppedDoctor(running finding) finding {
	if running.fails {
		return running
	}
	return says("Not checked")
}

// cheatingTest has verifying nodes with various copies of one network's ledger. They have no origin,
// so the test gives them no addresses of each other.
type cheatingTest struct {
	*chainTest
	copies           map[string]*party
	reference        *party // has the honest ledger
	browser          *http.Client
	python, verifier string
}

func newCheatingTest(t *testing.T) *cheatingTest {
	python, dir := ledgertest.FindVerifier(t)
	ps := foundParties(t, func(doc *ledger.GenesisDoc) {
		doc.Parties = ledger.Parties{doc.Members[0]: "Ash", doc.Members[1]: "Oak", doc.Members[2]: "Elm"}
	}, "ash", "oak", "elm")

	vars := map[string]string{"PASSWORD": filepath.Join(ps.work, "password")}
	return &cheatingTest{
		chainTest: &chainTest{T: t, ps: ps, vars: vars},
		copies:    map[string]*party{},
		python:    python,
		verifier:  filepath.Join(dir, "verify.py"),
	}
}

// makeCopies lets the parties cheat, and keeps a copy of the ledger after each step.
func (c *cheatingTest) makeCopies() {
	ash, oak, elm := c.ps.all[0], c.ps.all[1], c.ps.all[2]
	c.startParties(ash, oak, elm)
	result := c.holdVote(oak)
	c.keep("stale", oak)
	ash.stop()
	elm.stop()
	twin := c.clone("twin", elm)

	c.startParties(elm)
	c.ask(elm, "put --kind order text=pay-100 --wait confirmed")
	honest := c.keep("honest", elm)
	c.reference = c.join("reference", exportOf(honest))
	c.damage("changed", honest, func(b []byte) []byte { return bytes.Replace(b, []byte("pay-100"), []byte("pay-900"), 1) })
	c.damage("cut", honest, func(b []byte) []byte { return b[:bytes.Index(b, []byte("pay-100"))] })

	c.ask(elm, "put --wait confirmed --kind ballot Action=result digest="+ballottest.Commitment+
		" ballot="+c.field(result, "ballot")+" at="+c.field(result, "close"))
	c.keep("false-result", elm)
	oak.stop()
	elm.stop()

	order := c.field(c.ask(twin, "put --alone --kind order text=pay-1"), "header")
	c.keep("rewritten", twin)
	forger, monitor := c.clone("forger", twin), c.clone("monitor", honest)
	forger.start("--alone") // a paused copy would withhold its entry
	monitor.start()
	c.await(monitor, "evidence list", elm.own.String())
	c.keep("forked", monitor)
	forger.stop()
	monitor.stop()

	// Two of three are a quorum, so Ash confirms the branch that Oak has not seen.
	c.startParties(ash, twin)
	c.await(ash, "get "+order, `"state":"confirmed"`)
	twin.stop()
	c.startParties(oak)
	c.await(ash, "status", `"reason":"alarm"`)
	c.keep("two-confirmed", ash)

	proposal := c.field(c.ask(ash, "network propose --remove Elm"), "id")
	c.await(oak, "network approve "+proposal, proposal)
	c.await(ash, "network finish", "") // the result has no certificate, so the change needs this consent
	c.await(ash, "status", "in the earlier network")
	c.keep("two-confirmed-removed", ash)
	ash.stop()
	oak.stop()
}

func (c *cheatingTest) startParties(all ...*party) {
	for _, p := range all {
		p.start("--witness-after", "1")
	}
	c.ps.awaitSigning(netstatus.SigningReady, all...)
}

// holdVote carries a motion, signs its result, and returns the result document.
func (c *cheatingTest) holdVote(office *party) string {
	for _, command := range []string{
		"election define --recorded --title Fee --motion --desk this",
		"election serve Fee",
		"election register Fee --desk this --voter 1 --commit " + ballottest.Commitment,
		"election open Fee --wait confirmed",
		"election cast Fee 1 yes --wait confirmed",
		"election closing Fee",
	} {
		c.ask(office, command)
	}
	c.await(office, "election close Fee", "close")
	c.await(office, "election status Fee", `"final":"final"`)
	c.ask(office, "election result Fee --sign --wait confirmed")
	return c.ask(office, "election result Fee --format text")
}

func exportOf(p *party) string { return p.dir + ".entries" }

// keep makes a verifying node and an entry file with the ledger that another node has now.
func (c *cheatingTest) keep(name string, from *party) *party {
	file := filepath.Join(c.ps.work, name+".entries")
	c.ask(from, "export --raw --output "+file)
	c.copies[name] = c.join(name, file)
	return c.copies[name]
}

func (c *cheatingTest) join(name, file string) *party {
	p := c.ps.add(name)
	c.ask(p, "identity --create")
	c.ask(p, "network join "+file)
	c.ask(p, "import "+file)
	return p
}

// clone copies a stopped node, without the addresses that it remembers.
func (c *cheatingTest) clone(name string, from *party) *party {
	p := c.ps.add(name)
	p.own = from.own
	copyTree(c.T, from.dir, p.dir)
	must(c.T, os.RemoveAll(filepath.Join(p.dir, datadir.RememberedFile)))
	return p
}

// damage makes a copy in which edit was applied to the entry file, and to Elm's order in the database.
func (c *cheatingTest) damage(name string, from *party, edit func([]byte) []byte) {
	p := c.clone(name, from)
	c.copies[name] = p

	file, err := os.ReadFile(exportOf(from))
	must(c.T, err)
	must(c.T, os.WriteFile(exportOf(p), edit(file), 0o600))

	db, err := pebbledb.Open(filepath.Join(p.dir, store.LedgerDir), pebbledb.Options{MustExist: true})
	must(c.T, err)
	results, err := db.Query(c.Context(), query.Query{})
	must(c.T, err)
	pairs, err := results.Rest()
	must(c.T, err)

	for _, pair := range pairs {
		if bytes.Contains(pair.Value, []byte("pay-100")) {
			must(c.T, db.Put(c.Context(), raw.Key(pair.Key), edit(pair.Value)))
		}
	}
	must(c.T, db.Close())
}

func (c *cheatingTest) run(p *party, args ...string) finding {
	return runCheck(c.T, p.command(append(args, "--format", "text")...))
}

// runCheck runs a command, which fails a copy with exit code 4, or 5 for a difference.
func runCheck(t *testing.T, cmd *exec.Cmd) finding {
	out, err := cmd.CombinedOutput()
	if code := cmd.ProcessState.ExitCode(); code != 0 && code != 4 && code != 5 {
		t.Errorf("%v: %v\n%s", cmd.Args, err, out)
	}
	return finding{err != nil, string(out)}
}

var (
	graveAdvice = regexp.MustCompile(`✗ .*(histories|damage)`)
	graveAlert  = regexp.MustCompile(`grave="yes",reason="(frozen-log|alarm)"`)
)

func (c *cheatingTest) doctor(p *party) finding {
	out, _ := c.try(p, "doctor --format text") // it always warns that the node is alone
	return finding{graveAdvice.MatchString(out), out}
}

// alerts returns the metrics, and the alert rules, which say what they do not cover.
func (c *cheatingTest) alerts(p *party) finding {
	metrics, err := c.request("GET", p.Metrics, "", "")
	must(c.T, err)
	rules, err := os.ReadFile("../../../docs/alerts.yml")
	must(c.T, err)

	if alert := graveAlert.FindString(metrics); alert != "" {
		return reports(alert)
	}
	return says(metrics + string(rules))
}

// openConsole starts the reference node, and logs in.
func (c *cheatingTest) openConsole() {
	c.save("PASSWORD", "correct horse battery")
	c.ask(c.reference, "user add anna --admin --web-only --password-file $PASSWORD")
	c.ask(c.reference, "user enrol anna")
	c.reference.start("--web-listen", "127.0.0.1:0")

	jar, err := cookiejar.New(nil)
	must(c.T, err)
	c.browser = &http.Client{Jar: jar}
	c.Cleanup(c.browser.CloseIdleConnections)
	code := c.field(c.ask(c.reference, "web login anna"), "code")
	c.mainOf(c.browser.PostForm(c.reference.Web+"/login/code", url.Values{"code": {code}}))
}

// mainOf returns the main part of a page.
func (c *cheatingTest) mainOf(response *http.Response, err error) string {
	must(c.T, err)
	page, err := io.ReadAll(response.Body)
	must(c.T, errors.Join(err, response.Body.Close()))
	return regexp.MustCompile(`(?s)<main.*</main>`).FindString(string(page))
}

func (c *cheatingTest) checkInConsole(file string) finding {
	content, err := os.ReadFile(file)
	must(c.T, err)
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	part, err := form.CreateFormFile("file", "copy.entries")
	must(c.T, err)
	_, err = part.Write(content)
	must(c.T, errors.Join(err, form.Close()))

	address := c.reference.Web + "/audit/copy"
	page := c.mainOf(c.browser.Post(address, form.FormDataContentType(), &body))
	c.ps.await("the check of "+file, func() (bool, string) {
		page = c.mainOf(c.browser.Get(address))
		return !strings.Contains(page, "<progress"), page
	})

	text := strings.NewReplacer("This copy", "this copy", "<bdi>", "", "</bdi>", "").Replace(page)
	return finding{strings.Contains(page, `class="note bad"`), text}
}
