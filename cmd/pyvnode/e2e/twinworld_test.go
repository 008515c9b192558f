package e2e

import (
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/rootcmd"
	"pyvnode/cmd/pyvnode/terminal"
)

// storyPassphrase opens the vault and the console in every story.
const storyPassphrase = "a twin for every story"

// world is one run of a story. Its main node has the data directory "office".
type world struct {
	variant
	ts   *testscript.TestScript // set by the first command
	work string

	parties   []string // the names of the running nodes, which are also their data directories
	answers   []answer
	proposals []string // everything that the event's proposals said
	ended     bool     // the final questions were asked
}

// answer is the exit code and output of a command, or the status and text of a page.
type answer struct{ question, text string }

func (w *world) setUp(env *testscript.Env) error {
	w.work = env.WorkDir
	env.Setenv("HOME", w.work)
	env.Setenv("GORACE", "atexit_sleep_ms=0")
	env.Setenv("KEY", "--passphrase-file="+w.path("passphrase"))
	env.Setenv("BRANCH", "--data="+w.path("branch"))
	trackProcesses(env)

	if err := os.WriteFile(w.path("passphrase"), []byte(storyPassphrase+"\n"), 0o600); err != nil {
		return err
	}
	return os.WriteFile(w.path("sendmail"), []byte("#!/bin/sh\ncat >>\"$(dirname \"$0\")/sent\"\n"), 0o755)
}

func (w *world) path(name string) string { return filepath.Join(w.work, name) }

// commands returns the commands of stories, in addition to testscript's own.
func (w *world) commands() map[string]func(*testscript.TestScript, bool, []string) {
	all := map[string]func(*testscript.TestScript, bool, []string){}
	for name, do := range map[string]func(neg bool, args []string){
		"run":       w.runStep,
		"await":     w.awaitStep,
		"match":     w.matchStep,
		"card":      w.cardStep,
		"start":     func(_ bool, args []string) { w.start(args[0], args[1:]...) },
		"halt":      func(_ bool, args []string) { w.stop(args[0]) },
		"settle":    func(bool, []string) { w.settle() },
		"meanwhile": w.meanwhile,
		"questions": func(bool, []string) { w.askEverything() },
	} {
		all[name] = func(ts *testscript.TestScript, neg bool, args []string) {
			w.ts = ts
			do(neg, args)
		}
	}
	return all
}

// changed reports whether the event has happened. From then on, a step may fail because the change
// has ended its subject, and only the comparison with the plain run decides.
func (w *world) changed() bool { return len(w.proposals) > 0 }

// result is the outcome of a command.
type result struct {
	code           int
	stdout, stderr string
}

// pyvnode runs a command in this process, which costs a fraction of starting one. Paths must therefore
// be absolute. The data directory is the office's unless the arguments name another.
func (w *world) pyvnode(args ...string) result {
	var stdout, stderr bytes.Buffer
	a := &cli.App{
		Terminal: terminal.Terminal{Stdin: strings.NewReader(""), Stdout: &stdout, Stderr: &stderr},
		Environ:  []string{"PYVNODE_DATA=" + w.path("office")},
		Home:     w.work,
		Version:  "0.0.0+test",
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	code := rootcmd.Execute(ctx, a, args)
	return result{code: code, stdout: stdout.String(), stderr: stderr.String()}
}

// must runs a command that has to succeed, and returns its standard output.
func (w *world) must(args ...string) string {
	r := w.pyvnode(args...)
	if r.code != 0 {
		w.ts.Fatalf("%q: exit code %d: %s", args, r.code, r.stderr)
	}
	return r.stdout
}

// rowsOf runs a command that has to succeed, and decodes each line of its JSON output.
func rowsOf[T any](w *world, args ...string) (all []T) {
	for line := range strings.Lines(w.must(append(slices.Clone(args), "--format", "json")...)) {
		var row T
		w.ts.Check(json.Unmarshal([]byte(line), &row))
		all = append(all, row)
	}
	return all
}

// ask runs a command, and keeps its answer for the comparison.
func (w *world) ask(args ...string) result {
	r := w.pyvnode(args...)
	w.note(strings.Join(args, " "), fmt.Sprintf("exit code %d\n%s%s", r.code, r.stdout, r.stderr))
	return r
}

func (w *world) note(question, text string) {
	relative := strings.NewReplacer(w.work, "$WORK")
	w.answers = append(w.answers, answer{question: relative.Replace(question), text: relative.Replace(text)})
}

// waitFor polls until a condition holds.
func (w *world) waitFor(what string, holds func() bool) {
	for deadline := time.Now().Add(patience); !holds(); time.Sleep(150 * time.Millisecond) {
		if time.Now().After(deadline) {
			w.ts.Fatalf("waited in vain for %s\n%s", what, w.pyvnode("network", "status").stdout)
		}
	}
}

// runStep is "run ARG…". It runs pyvnode, which must succeed, or fail if the line begins with "!".
func (w *world) runStep(neg bool, args []string) {
	r := w.ask(args...)
	_, _ = fmt.Fprint(w.ts.Stdout(), r.stdout) // these are buffers
	_, _ = fmt.Fprint(w.ts.Stderr(), r.stderr)
	if failed := r.code != 0; failed != neg && !w.changed() {
		w.ts.Fatalf("exit code %d", r.code)
	}
}

// awaitStep is "await TEXT ARG…". It repeats a command until its output has a text, or says that a
// change of parties has ended its subject.
func (w *world) awaitStep(_ bool, args []string) {
	w.waitFor(args[0], func() bool {
		r := w.pyvnode(args[1:]...)
		said := r.stdout + r.stderr
		return strings.Contains(said, args[0]) || (w.changed() && strings.Contains(said, "the parties changed"))
	})
}

// matchStep is "match NAME REGEXP". It sets a variable to the first group in the last step's output.
func (w *world) matchStep(_ bool, args []string) {
	found := regexp.MustCompile(args[1]).FindStringSubmatch(w.answers[len(w.answers)-1].text)
	switch {
	case found != nil:
		w.ts.Setenv(args[0], found[1])
	case w.changed():
		w.ts.Setenv(args[0], "ffffffff")
	default:
		w.ts.Fatalf("no match for %q", args[1])
	}
}

// cardStep is "card DIRECTORY NAME". It saves a member's card from DIRECTORY/cards.csv as DIRECTORY/NAME.
func (w *world) cardStep(_ bool, args []string) {
	raw, err := os.ReadFile(w.path(args[0] + "/cards.csv"))
	if err != nil && w.changed() {
		return
	}
	w.ts.Check(err)
	rows, err := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(raw, []byte("\ufeff")))).ReadAll()
	w.ts.Check(err)

	for _, row := range rows[1:] {
		cell := func(column string) string { return row[slices.Index(rows[0], column)] }
		if strings.HasPrefix(cell("name"), args[1]+" ") {
			card := fmt.Sprintf("pyvnode:card/1?code=%s&network=%s&ballot=%s\n", cell("code"), w.status("office").Network, cell("ballot"))
			w.ts.Check(os.WriteFile(w.path(args[0]+"/"+args[1]), []byte(card), 0o600))
			return
		}
	}
	w.ts.Fatalf("%s has no card of %s", args[0], args[1])
}

// start is "start NAME FLAG…". It runs the node whose data directory is NAME.
func (w *world) start(name string, flags ...string) {
	startNode(w.ts, false, append([]string{
		name, "--data", w.path(name), "run",
		"--witness-after", "1",
		"--view-after", "1",
		"--mail-sendmail", w.path("sendmail"),
		"--web-public-listen", "127.0.0.1:0",
	}, flags...))
	w.parties = append(w.parties, name)
}

// stop is "halt NAME".
func (w *world) stop(name string) {
	stopNode(w.ts, false, []string{name})
	w.parties = slices.DeleteFunc(slices.Clone(w.parties), func(party string) bool { return party == name })
}

// nodeStatus is the part of a node's status that a world needs.
type nodeStatus struct {
	Network, Digest, Signing, Web string
	Public                        string `json:"web_public"`
	Vouched                       struct {
		Events struct{ Entries, Confirmed int }
	}
}

// status returns the status of a node. It is zero while the node restarts.
func (w *world) status(party string) (s nodeStatus) {
	_ = json.Unmarshal([]byte(w.pyvnode("--data", w.path(party), "status", "--format", "json").stdout), &s)
	return s
}

// settle waits until all nodes can write, and have the same confirmed entries.
func (w *world) settle() {
	w.waitFor("the nodes to agree", func() bool {
		office := w.status("office")
		return !slices.ContainsFunc(w.parties, func(party string) bool {
			s := w.status(party)
			return s.Signing != "ready" || s.Digest != office.Digest || s.Vouched.Events.Confirmed != s.Vouched.Events.Entries
		})
	})
}
