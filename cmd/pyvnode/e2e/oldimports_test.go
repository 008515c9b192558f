//go:build unix

package e2e

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

var (
	recordImports = flag.String("imports.record", "", "write the results of TestOldImports to this `column`: 0.7.0, 0.8.0 or now")
	planWriter    = flag.String("imports.writer", "", "absolute `path` of a release's program, which writes the plans of TestOldImports")
)

const oldImportsFile = "testdata/oldimports.txt"

// TestOldImports books each of [oldImports] as a script would, and compares the result with the one
// that is recorded as "now". The file also has what 0.7.0 and 0.8.0 book. To record a release:
//
//	go test -run '^TestOldImports$' ./cmd/pyvnode/e2e -program PATH -imports.record 0.7.0
func TestOldImports(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}
	results := readImportResults(t)
	if *recordImports != "" {
		t.Cleanup(func() { results.write(t) })
	}

	for _, c := range oldImports {
		for _, call := range c.calls {
			if *planWriter != "" && !slices.Contains(planCalls, call) {
				continue
			}
			name := c.name + ", " + call
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				got := newBookkeeper(t, &c).result(call)
				if *recordImports != "" {
					results.set(name, *recordImports, got)
					return
				}
				if want := results.want(name); got != want {
					t.Errorf("\n got %s\nwant %s", got, want)
				}
			})
		}
	}
}

// importResults holds the recorded results by case and column.
type importResults struct {
	mu     sync.Mutex
	byCase map[string]map[string]string
}

func readImportResults(t *testing.T) *importResults {
	raw, err := os.ReadFile(oldImportsFile)
	must(t, err)

	r := &importResults{byCase: map[string]map[string]string{}}
	for block := range strings.SplitSeq(strings.TrimSpace(string(raw)), "\n\n") {
		lines := strings.Split(block, "\n")
		for _, line := range lines[1:] {
			column, result, _ := strings.Cut(strings.TrimSpace(line), ": ")
			r.set(lines[0], column, result)
		}
	}
	return r
}

func (r *importResults) set(name, column, result string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.byCase[name] == nil {
		r.byCase[name] = map[string]string{}
	}
	r.byCase[name][column] = result
}

// want returns a case's expected result. A plan that a release has written can say something else than
// today's, and then has a column of its own.
func (r *importResults) want(name string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return cmp.Or(r.byCase[name]["plan of "+filepath.Base(*planWriter)], r.byCase[name]["now"])
}

func (r *importResults) write(t *testing.T) {
	var blocks []string
	for _, c := range oldImports {
		for _, call := range c.calls {
			block := c.name + ", " + call
			columns := r.byCase[block]
			for _, column := range slices.Sorted(maps.Keys(columns)) {
				isRedundant := strings.HasPrefix(column, "plan of ") && columns[column] == columns["now"]
				if !isRedundant {
					block += "\n    " + column + ": " + columns[column]
				}
			}
			blocks = append(blocks, block)
		}
	}
	must(t, os.WriteFile(oldImportsFile, []byte(strings.Join(blocks, "\n\n")+"\n"), 0o644))
}

// bookkeeper is a treasurer's node with the book "L".
type bookkeeper struct {
	*oldImport
	t       *testing.T
	dir     string
	program string
	warned  bool // A command has warned since the setup.
}

func newBookkeeper(t *testing.T, c *oldImport) *bookkeeper {
	dir, err := os.MkdirTemp("", "o") // Sockets need short paths.
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(dir)) })
	for name, text := range c.files {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}

	k := &bookkeeper{oldImport: c, t: t, dir: dir, program: cmp.Or(*planWriter, *program, "pyvnode")}
	create := "book create L --currency GBP --opening 9000.00 --date 2025-12-31"
	if slices.ContainsFunc(c.setup, func(step string) bool { return strings.HasPrefix(step, "propose ") }) {
		k.startWithApprover()
		create += ` --approver B --above "1000.00 GBP/2"`
	} else {
		k.must("init --strength 0")
	}
	k.must("vault init --key-file key")
	k.must(create)
	k.must("book fund L Roof --restricted")
	for _, step := range c.setup {
		k.setUp(step)
	}
	return k
}

// splitWords splits a command line at spaces outside of double quotes.
func splitWords(line string) []string {
	r := csv.NewReader(strings.NewReader(strings.TrimSpace(line)))
	r.Comma = ' '
	words, _ := r.Read() // The callers' lines are constants.
	return slices.DeleteFunc(words, func(word string) bool { return word == "" })
}

func (k *bookkeeper) command(line string) *exec.Cmd {
	cmd := exec.Command(k.program, splitWords(line)...)
	cmd.Dir = k.dir
	cmd.Env = []string{"HOME=" + k.dir, "PYVNODE_DATA=a", "PATH=" + os.Getenv("PATH"), "PYVNODE_WITNESS_AFTER=1"}
	return cmd
}

func (k *bookkeeper) run(line string) (stdout []byte, code int) {
	cmd := k.command(line)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	stdout, err := cmd.Output()
	if exit := new(exec.ExitError); err != nil && !errors.As(err, &exit) {
		k.t.Fatal(err)
	}

	output := "\n" + string(stdout) + stderr.String()
	k.t.Logf("%s%.1500s", line, output)
	k.warned = k.warned || strings.Contains(output, "\nwarning")
	return stdout, cmd.ProcessState.ExitCode()
}

func (k *bookkeeper) must(line string) []byte {
	stdout, code := k.run(line)
	linesWait := code == 4 && strings.Contains(line, "--review")
	if code != 0 && !linesWait {
		k.t.Fatalf("%s: exit code %d", line, code)
	}
	return stdout
}

func (k *bookkeeper) decode(line string, into any) {
	must(k.t, json.Unmarshal(k.must(line+" --format json"), into))
}

// await repeats a command until it succeeds.
func (k *bookkeeper) await(line string) {
	for end := time.Now().Add(patience); k.command(line).Run() != nil; time.Sleep(200 * time.Millisecond) {
		if time.Now().After(end) {
			k.t.Fatalf("%s never succeeds", line)
		}
	}
}

// startWithApprover runs the nodes of a network with the parties A and B.
func (k *bookkeeper) startWithApprover() {
	start := func(data string) *ready {
		p, err := launch(k.command("run --format json --listen /ip4/127.0.0.1/tcp/0 --legacy-listen off --web-listen off --data " + data))
		must(k.t, err)
		k.t.Cleanup(p.kill)
		listening, err := p.ready()
		must(k.t, err)
		return listening
	}

	approver := strings.TrimSpace(string(k.must("identity --create --data b")))
	k.must("network create --name Town --party A --strength 0 --member B=" + approver)
	k.must("network join a/genesis.json --data b " + start("a").tcp())
	start("b")
	k.await("put --kind note text=first")
}

func (k *bookkeeper) setUp(step string) {
	command, rest, _ := strings.Cut(step, " ")
	switch command {
	case teachRent:
		const load = "book import L march.csv --account Bank --fund General --key-file key"
		k.must(load + " --dry-run --output plan.csv")
		k.editPlan("Hall category=rent")
		k.must(load + " --plan plan.csv")
	case "amend":
		k.must("book amend L " + strings.Replace(rest, "last", k.entries()[0].Ref, 1))
	case "propose":
		var proposed struct{ ID string }
		k.decode("book propose L "+rest, &proposed)
		k.await("book approve L --data b " + proposed.ID)
		k.await("book post L --dry-run --proposal " + proposed.ID)
	default:
		k.must("book " + command + " L " + rest)
	}
}

func (k *bookkeeper) editPlan(edits ...string) {
	path := filepath.Join(k.dir, "plan.csv")
	raw, err := os.ReadFile(path)
	must(k.t, err)
	rows, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(string(raw), "\ufeff"))).ReadAll()
	must(k.t, err)

	for _, edit := range edits {
		words := strings.Fields(edit)
		for _, row := range rows[1:] {
			if !strings.Contains(strings.Join(row[:4], ","), words[0]) {
				continue
			}
			for _, change := range words[1:] {
				column, value, _ := strings.Cut(change, "=")
				row[slices.Index(rows[0], column)] = value
			}
		}
	}

	var edited bytes.Buffer
	must(k.t, csv.NewWriter(&edited).WriteAll(rows))
	must(k.t, os.WriteFile(path, edited.Bytes(), 0o600))
}

// call books the statement in one way, and returns the last command's exit code.
func (k *bookkeeper) call(how string) int {
	load := "book import L statement.csv --key-file key --account " + cmp.Or(k.account, "Bank") + " " + k.flags
	const inbox = "book inbox L --key-file key"
	review := func() {
		if !k.imported {
			k.must(load + " --review")
		}
	}

	last := load
	switch how {
	case callReview:
		last = load + " --review"
	case callFilePlan:
		k.must(load + " --dry-run --force --output plan.csv")
		last = load + " --plan plan.csv " + k.booking
	case callNoGuesses:
		if _, code := k.run(load + " --dry-run --force --output plan.csv --no-guesses"); code != 0 {
			return code
		}
		last = load + " --plan plan.csv " + k.booking
	case callInboxPlan:
		review()
		k.must(inbox + " --force --output plan.csv")
		last = inbox + " --plan plan.csv"
	case callAccept:
		review()
		var listed struct{ Groups []struct{ Group string } }
		if k.decode(inbox, &listed); len(listed.Groups) == 0 {
			return 0
		}
		last = inbox + " --accept " + listed.Groups[0].Group
	}

	if strings.Contains(last, "--plan") {
		k.editPlan(k.edits...)
	}
	k.program = cmp.Or(*program, "pyvnode")
	_, code := k.run(last)
	return code
}

type shownEntry struct {
	Ref, Category, Settles, Who string
	Moves                       []struct{ From, To, Fund, Amount string }
}

// entries returns the book's entries, newest first.
func (k *bookkeeper) entries() []shownEntry {
	var shown struct{ Entries []shownEntry }
	k.decode("book entries L --key-file key", &shown)
	return shown.Entries
}

func (e *shownEntry) String() string {
	var parts []string
	for _, m := range e.Moves {
		parts = append(parts, fmt.Sprintf("%s %s>%s %s", m.Amount, m.From, m.To, m.Fund))
	}
	if e.Category != "" {
		parts = append(parts, "as "+e.Category)
	}
	if e.Settles != "" {
		parts = append(parts, "settles "+e.Settles)
	}
	if e.Who != "" {
		parts = append(parts, "with "+e.Who)
	}
	return strings.Join(parts, " ")
}

// result makes a call, and describes its exit code, its new entries, its warnings and its new tasks.
func (k *bookkeeper) result(call string) string {
	before := k.entries()
	tasks := k.tasks()
	k.warned = false
	facts := []string{fmt.Sprint("exit ", k.call(call))}
	if k.warned {
		facts = append(facts, "warning")
	}
	if k.tasks() > tasks {
		facts = append(facts, "task")
	}

	var added []string
	for _, e := range k.entries() {
		if !slices.ContainsFunc(before, func(old shownEntry) bool { return old.Ref == e.Ref }) {
			added = append(added, e.String())
		}
	}
	slices.Sort(added)
	return strings.Join(facts, ", ") + "; " + cmp.Or(strings.Join(added, "; "), "no entry")
}

// tasks counts the findings that ask about a payment's debt or about a guess.
func (k *bookkeeper) tasks() (n int) {
	warned := k.warned
	defer func() { k.warned = warned }()

	stdout, code := k.run("book check L --format json --key-file key")
	if code != 0 { // 0.7.0 lacks that flag, and has no such findings.
		return 0
	}
	var check struct{ Warnings []string }
	must(k.t, json.Unmarshal(stdout, &check))
	for _, text := range check.Warnings {
		if strings.HasPrefix(text, "debt: ") || strings.Contains(text, "on a guess") {
			n++
		}
	}
	return n
}
