package e2e

import (
	"archive/tar"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/rogpeppe/go-internal/testscript"

	"pyvnode/cmd/pyvnode/promisetest"
)

// TestReleases runs the scripts in testdata/releases, whose README.md describes them. They
// repeat calls whose answers were recorded from released programs, and open the data that those
// programs wrote.
func TestReleases(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	scripts, err := filepath.Glob(filepath.Join(releasesDir, "*.txtar"))
	if err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Files:               scripts,
		RequireExplicitExec: true,
		Setup: func(env *testscript.Env) error {
			dir, err := filepath.Abs(releasesDir)
			env.Setenv("RELEASES", dir)
			env.Setenv("PROGRAM", cmp.Or(*program, "pyvnode"))
			env.Setenv("HOME", env.WorkDir)
			env.Setenv("GORACE", "atexit_sleep_ms=0")
			trackProcesses(env)
			env.Values[transcriptKey{}] = new(transcript)
			return err
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"call":      callCommand,
			"get":       callRoute,
			"compare":   compareTranscript,
			"untar":     untar,
			"field":     field,
			"startnode": startNode,
			"stopnode":  stopNode,
			"until":     until,
		},
	})
}

// transcript has one line for each call of a script: its name, its exit code or HTTP status, and its
// JSON fields, separated by tabs.
type transcript struct{ strings.Builder }

type transcriptKey struct{}

func transcriptOf(ts *testscript.TestScript) *transcript {
	return ts.Value(transcriptKey{}).(*transcript)
}

// addCall adds a line to the script's transcript.
func addCall(ts *testscript.TestScript, name string, code int, output string) {
	fields, err := promisetest.Observe("json", output)
	ts.Check(err)
	fmt.Fprintf(transcriptOf(ts), "%s\t%d\t%v\n", name, code, fields)
}

// call ARG … runs "pyvnode ARG … --format json", which may fail, and adds it to the transcript. A
// variable is written as @NAME, so that the call has the same name in every run.
func callCommand(ts *testscript.TestScript, _ bool, args []string) {
	expanded := []string{"--quiet", "--format", "json"}
	for _, arg := range args {
		expanded = append(expanded, expandVariables(ts, arg))
	}
	command := append([]string{ts.Getenv("PROGRAM")}, expanded...)
	if *release == "" {
		command = withUpgradeSteps(command)
	}
	err := ts.Exec(command[0], command[1:]...)

	code := 0
	output := ts.ReadFile("stdout")
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		code = exit.ExitCode()
		lines := strings.Split(strings.TrimSpace(ts.ReadFile("stderr")), "\n")
		output += lines[len(lines)-1] // the error follows any log lines
	} else {
		ts.Check(err)
	}
	addCall(ts, strings.Join(args, " "), code, output)
}

// withUpgradeSteps changes a command of the latest release as the changelog says.
func withUpgradeSteps(command []string) []string {
	line := strings.Join(command, " ")
	switch {
	case strings.Contains(line, "--cursor-file"):
		return append([]string{"tofile"}, command...)
	case strings.Contains(line, "network create") && !strings.Contains(line, "--successor-of"):
		return append(command, "--public")
	case strings.Contains(line, "election define") && strings.Contains(line, "--late"):
		return append(command, "--recorded")
	case strings.Contains(line, "election define"):
		return append(command, "--recorded", "--late=false")
	case strings.HasSuffix(line, "backup copy"), strings.HasSuffix(line, "restore copy"):
		return append(command, "--passphrase-file", "password")
	case strings.Contains(line, "user add anna"):
		return append(command, "--web-only=false")
	case strings.Contains(line, "election open"):
		return append(command, "--without-voters")
	}
	return command
}

func expandVariables(ts *testscript.TestScript, text string) string {
	return os.Expand(strings.ReplaceAll(text, "@", "$"), ts.Getenv)
}

// get PATH is like call for the API of the node b, with the token in $TOKEN.
func callRoute(ts *testscript.TestScript, _ bool, args []string) {
	url := strings.TrimSuffix(ts.Getenv("b_WEB"), "/") + expandVariables(ts, args[0])
	request, err := http.NewRequest(http.MethodGet, url, nil)
	ts.Check(err)
	request.Header.Set("Authorization", "Bearer "+ts.Getenv("TOKEN"))
	request.Close = true

	response, err := (&http.Client{Timeout: patience}).Do(request)
	ts.Check(err)
	body, err := io.ReadAll(response.Body)
	ts.Check(errors.Join(err, response.Body.Close()))
	addCall(ts, "GET "+args[0], response.StatusCode, string(body))
}

// compare checks the transcript against that of the latest release. With -release, it
// records the transcript instead.
func compareTranscript(ts *testscript.TestScript, _ bool, _ []string) {
	today := transcriptOf(ts).String()
	if *release != "" {
		dir := filepath.Join(releasesDir, *release)
		ts.Check(os.MkdirAll(dir, 0o755))
		ts.Check(os.WriteFile(filepath.Join(dir, ts.Name()+".tsv"), []byte(today), 0o644))
		return
	}

	files, err := filepath.Glob(filepath.Join(releasesDir, "*", ts.Name()+".tsv"))
	if err != nil || len(files) != 1 {
		ts.Fatalf("want exactly one transcript of this script, got %q: %v", files, err)
	}
	released, err := os.ReadFile(files[0])
	ts.Check(err)
	intended, err := readIntendedBreaks(filepath.Join(filepath.Dir(files[0]), "changed-answers.txt"))
	ts.Check(err)
	if broken := slices.DeleteFunc(brokenCalls(string(released), today), intended.has); len(broken) > 0 {
		ts.Fatalf("answers that are incompatible with %s:\n%s", files[0], strings.Join(broken, "\n"))
	}
}

// brokenCalls describes the incompatible differences between two transcripts, with line numbers.
func brokenCalls(released, today string) (all []string) {
	const name, code, fields = 0, 1, 2
	lines := strings.Split(today, "\n")
	for i, line := range strings.Split(strings.TrimSpace(released), "\n") {
		was := strings.Split(line, "\t")
		is := strings.Split(lines[i], "\t")
		at := fmt.Sprintf("%d: %s: ", i+1, was[name])
		switch {
		case is[name] != was[name]:
			return append(all, at+"the script no longer makes this call here")
		case is[code] != was[code]:
			all = append(all, fmt.Sprintf("%sthe code was %s and is %s", at, was[code], is[code]))
		default:
			for _, broken := range promisetest.Read(is[fields]).Breaks(promisetest.Read(was[fields])) {
				all = append(all, at+broken)
			}
		}
	}
	return all
}

func TestBrokenCalls(t *testing.T) {
	t.Parallel()
	const released = "status\t0\t{warnings:[]}\n"
	for today, want := range map[string]string{
		released + "peers\t0\t{}\n":    "",
		"status\t0\t{warnings:null}\n": "1: status: warnings was [] and is null",
		"status\t2\t{}\n":              "1: status: the code was 0 and is 2",
		"":                             "1: status: the script no longer makes this call here",
	} {
		if got := strings.Join(brokenCalls(released, today), "\n"); got != want {
			t.Errorf("%q: got %q, want %q", today, got, want)
		}
	}
}

// untar FILE unpacks a compressed archive into private files.
func untar(ts *testscript.TestScript, _ bool, args []string) {
	plain, err := zstd.NewReader(strings.NewReader(ts.ReadFile(args[0])))
	ts.Check(err)
	defer plain.Close()
	for files := tar.NewReader(plain); ; {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		ts.Check(err)
		if header.Typeflag == tar.TypeDir {
			ts.Check(os.MkdirAll(ts.MkAbs(header.Name), 0o700))
			continue
		}
		raw, err := io.ReadAll(files)
		ts.Check(err)
		ts.Check(os.WriteFile(ts.MkAbs(header.Name), raw, 0o600))
	}
}
