package e2e

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/promisetest"
	"pyvnode/cmd/pyvnode/rootcmd"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/public"
)

// testdata/releases records the interfaces of the latest release. A new release is recorded with
//
//	go test -run '^TestPromises$' ./cmd/pyvnode/e2e -release NAME
var (
	release = flag.String("release", "", "write down what this program promises, as the release of this name")
	program = flag.String("program", "", "absolute path of that release's program (default: the one under test)")
)

// releasesDir has the file RELEASE.txt. Each line is a promise, followed by the names that it covers:
//
//	flags --NAME TYPE --NAME TYPE …: COMMANDS     can be called, and take these flags
//	exit CODE: COMMANDS WITH ARGUMENTS            end so without a data directory
//	json {FIELD{FIELD …} …}: COMMANDS             print these fields with --format json; see [promisetest.Fields]
//	setting: NAMES                                in the configuration file
//	route METHOD: PATHS                           of the console's API
//	schema {FIELD …}: NAMES                       of what that takes and answers
//	public: ROUTES                                of the public pages
//	casting: ROUTES                               of the casting page
const releasesDir = "../testdata/releases"

// promise is one thing that programs rely on: what holds, and for what.
type promise struct{ what, of string }

// TestPromises checks that the program keeps the promises of the latest release, except those that
// its breaks.txt lists.
func TestPromises(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	today := promises(t)
	if *release != "" {
		if err := os.WriteFile(filepath.Join(releasesDir, *release+".txt"), []byte(written(today)), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	has := map[string]promisetest.Fields{} // by sort and name
	for _, p := range today {
		key := sortOf(p.what) + " " + p.of
		if has[key] == nil {
			has[key] = promisetest.Fields{}
		}
		has[key].Add(promisetest.Read(p.what))
	}
	latest := latestRelease(t)
	raw, err := os.ReadFile(latest + ".txt")
	if err != nil {
		t.Fatal(err)
	}

	root := rootcmd.New(new(cli.App))
	var breaks []string
	for line := range strings.Lines(string(raw)) {
		what, names, _ := strings.Cut(strings.TrimSpace(line), ": ")
		for name := range strings.SplitSeq(names, ", ") {
			for _, broken := range brokenParts(root, has, what, name) {
				breaks = append(breaks, fmt.Sprintf("%s of %s: %s", sortOf(what), name, broken))
			}
		}
	}
	checkBreaks(t, filepath.Join(latest, "breaks.txt"), breaks)
}

// latestRelease returns the directory of the only release whose promises are recorded.
func latestRelease(t *testing.T) string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(releasesDir, "v*.txt"))
	if err != nil || len(files) != 1 {
		t.Fatalf("want the promises of exactly one release, got %q: %v", files, err)
	}
	return strings.TrimSuffix(files[0], ".txt")
}

// intendedBreaks holds the ends of the descriptions of promises that were broken on purpose.
type intendedBreaks []string

// readIntendedBreaks returns the lines of a file, without its comments. The file need not exist.
func readIntendedBreaks(file string) (intendedBreaks, error) {
	raw, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	isComment := func(line string) bool { return line == "" || line[0] == '#' }
	return slices.DeleteFunc(strings.Split(string(raw), "\n"), isComment), nil
}

func (b intendedBreaks) has(broken string) bool {
	return slices.ContainsFunc(b, func(end string) bool { return strings.HasSuffix(broken, end) })
}

// checkBreaks fails for each broken promise that a file does not list, and for each kept one that it lists.
func checkBreaks(t *testing.T, file string, breaks []string) {
	t.Helper()
	intended, err := readIntendedBreaks(file)
	if err != nil {
		t.Fatal(err)
	}

	for _, broken := range breaks {
		if !intended.has(broken) {
			t.Errorf("broken promise: %s", broken)
		}
	}
	for _, line := range intended {
		if !slices.ContainsFunc(breaks, func(broken string) bool { return strings.HasSuffix(broken, line) }) {
			t.Errorf("%s lists a promise that is kept: %s", file, line)
		}
	}
}

// brokenParts describes the parts of a promise that no longer hold.
func brokenParts(root *cobra.Command, has map[string]promisetest.Fields, what, name string) []string {
	key := sortOf(what) + " " + name
	if sortOf(what) != "flags" {
		if has[key] == nil {
			return []string{"gone"}
		}
		return has[key].Breaks(promisetest.Read(what))
	}
	cmd, rest, err := root.Find(strings.Fields(name)) // by other names too
	if err != nil || (len(rest) > 0 && name != "(all)") {
		return []string{"gone"}
	}
	var gone []string
	for flag := range strings.SplitSeq(strings.TrimPrefix(what, "flags"), " --") {
		name, kind, _ := strings.Cut(flag, " ")
		if f := cmd.Flag(name); name != "" && name != "help" && (f == nil || f.Value.Type() != kind) {
			gone = append(gone, "--"+flag)
		}
	}
	return gone
}

func sortOf(what string) string {
	sort, _, _ := strings.Cut(what, " ")
	return sort
}

// written returns the lines of a release.
func written(all []promise) string {
	var order []string
	names := map[string][]string{}
	for _, p := range all {
		if names[p.what] == nil {
			order = append(order, p.what)
		}
		names[p.what] = append(names[p.what], p.of)
	}
	slices.SortStableFunc(order, func(a, b string) int { return strings.Compare(sortOf(a), sortOf(b)) })
	var out strings.Builder
	for _, what := range order {
		fmt.Fprintf(&out, "%s: %s\n", what, strings.Join(names[what], ", "))
	}
	return out.String()
}

// promises returns those of this program.
func promises(t *testing.T) (all []promise) {
	t.Helper()
	src := promisetest.ReadSource(t)
	var walk func(cmd *cobra.Command)
	walk = func(cmd *cobra.Command) {
		path := strings.TrimSpace(strings.TrimPrefix(cmd.CommandPath(), "pyvnode"))
		flags := "flags"
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) { flags += fmt.Sprintf(" --%s %s", f.Name, f.Value.Type()) })
		all = append(all, promise{flags, cmp.Or(path, "(all)")})
		isGroup := cmd.HasSubCommands() && path != "peers" // which lists peers itself
		if cmd.RunE != nil && !isGroup {
			if printed := src.PrintedBy(constructor(cmd.RunE)); len(printed) > 0 {
				all = append(all, promise{"json " + printed.String(), path})
			}
			all = append(all, exitsWithoutData(t, path)...)
		}
		for _, sub := range cmd.Commands() {
			walk(sub)
		}
	}
	root := rootcmd.New(new(cli.App))
	walk(root)
	return slices.Concat(all, settingPromises(t), apiPromises(t),
		routePromises("public", public.Routes()), routePromises("casting", public.CastingRoutes()))
}

// routePromises returns the routes of a site. Printed cards, letters and receipts link to them.
func routePromises(site string, routes []web.Route) (all []promise) {
	for _, r := range routes {
		all = append(all, promise{site, r.Pattern})
	}
	return all
}

// constructor returns the name of the function that made a command.
func constructor(run any) string {
	name := runtime.FuncForPC(reflect.ValueOf(run).Pointer()).Name()
	if all := regexp.MustCompile(`new[A-Z]\w*Cmd`).FindAllString(name, -1); len(all) > 0 {
		return all[len(all)-1]
	}
	name = strings.TrimSuffix(name[strings.LastIndex(name, "/")+1:], "-fm")
	parts := strings.Split(name, ".")
	for i := len(parts) - 1; i > 0; i-- {
		if !regexp.MustCompile(`^(func)?\d+$`).MatchString(parts[i]) {
			return parts[i]
		}
	}
	return name
}

// neverRun are commands that this test does not run: they change the machine even without a data directory, or do not end.
var neverRun = regexp.MustCompile(`^(run|relay|open|practice|bench|service .*|completion.*|man|help)$`)

// exitsWithoutData says how a command ends that finds no data directory.
func exitsWithoutData(t *testing.T, path string) (all []promise) {
	t.Helper()
	if path == "" || neverRun.MatchString(path) {
		return nil
	}
	for _, arg := range []string{"", " x"} {
		args := append([]string{"--data", filepath.Join(t.TempDir(), "none")}, strings.Fields(path+arg)...)
		if code := ask(t, args, nil); code != 0 { // what is done without one says nothing
			all = append(all, promise{fmt.Sprintf("exit %d", code), path + arg})
		}
	}
	return all
}

// ask calls the program that is written down, or this one.
func ask(t *testing.T, args []string, stdout io.Writer) int {
	t.Helper()
	if *program == "" {
		a := &cli.App{Terminal: terminal.Terminal{Stdin: strings.NewReader(""), Stdout: cmp.Or(stdout, io.Discard), Stderr: io.Discard}}
		return rootcmd.Execute(t.Context(), a, args)
	}
	cmd := exec.Command(*program, args...)
	cmd.Dir, cmd.Env, cmd.Stdout = t.TempDir(), []string{"HOME=/nonexistent"}, stdout
	var exit *exec.ExitError
	if err := cmd.Run(); errors.As(err, &exit) {
		return exit.ExitCode()
	} else if err != nil {
		t.Fatal(err)
	}
	return 0
}

// settingPromises returns the names of settings.
func settingPromises(t *testing.T) (all []promise) {
	t.Helper()
	var out bytes.Buffer
	ask(t, []string{"--data", "none", "--format", "json", "config", "show"}, &out)
	var shown struct{ Settings []struct{ Name string } }
	if err := json.Unmarshal(out.Bytes(), &shown); err != nil || len(shown.Settings) == 0 {
		t.Fatalf("config show: %v\n%s", err, &out)
	}
	for _, s := range shown.Settings {
		all = append(all, promise{"setting", s.Name})
	}
	return all
}

// apiPromises returns those of the console's API.
func apiPromises(t *testing.T) (all []promise) {
	t.Helper()
	raw, err := os.ReadFile("../../../node/frontend/console/api/openapi.json")
	var doc struct {
		Paths      map[string]map[string]any
		Components struct {
			Schemas promisetest.Schemas
		}
	}
	if err == nil {
		err = json.Unmarshal(raw, &doc)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range slices.Sorted(maps.Keys(doc.Paths)) {
		for _, method := range slices.Sorted(maps.Keys(doc.Paths[path])) {
			all = append(all, promise{"route " + strings.ToUpper(method), path})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(doc.Components.Schemas)) {
		all = append(all, promise{"schema " + doc.Components.Schemas.Fields(name).String(), name})
	}
	return all
}
