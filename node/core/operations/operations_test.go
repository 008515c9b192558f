package operations_test

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
	"pyvnode/node/nodetest"
	"pyvnode/node/services/serviceops"
)

// attempt runs an entry with its work replaced by one that ends in outcome.
func attempt(t *testing.T, e operations.Entry, c operations.Caller, outcome error) (ran, answered bool, err error) {
	replaced := e.WithWork(func(each func(any) error) error {
		ran = true
		return errors.Join(each(operations.None{}), outcome)
	})
	err = replaced.Serve(t.Context(), c, nil, e.NewInput(), func(any) error {
		answered = true
		return nil
	})
	return ran, answered, err
}

func walk(t *testing.T, test func(*testing.T, operations.Entry)) {
	t.Parallel()
	for _, e := range slices.Concat(operations.Table, ballotops.Table, bookops.Table, fileops.Table, serviceops.Table) {
		t.Run(e.Journal+" "+e.Input.String(), func(t *testing.T) { test(t, *e) })
	}
}

func webUser(data string) operations.Caller {
	return operations.Operator("anna", journal.Web, data, slog.New(slog.DiscardHandler))
}

func journalOf(t *testing.T, data string) (all []journal.Entry) {
	j, err := journal.Open(data, nil)
	if err != nil {
		t.Fatal(err)
	}
	for e, err := range j.Read(t.Context(), journal.Query{}) {
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, e)
	}
	return all
}

func TestEveryActionChecksTheRole(t *testing.T) {
	walk(t, func(t *testing.T, e operations.Entry) {
		if e.Needs == 0 {
			if e.Effect != operations.Reads && !e.AnyUser {
				t.Error("an action must set Needs or AnyUser")
			}
			return
		}
		c := webUser(t.TempDir())
		c.Roles = ^e.Needs
		if ran, _, err := attempt(t, e, c, nil); ran || explain.Error(err).Class != problem.ClassDenied {
			t.Errorf("with all other roles: ran = %v, error = %v; want a refusal", ran, err)
		}
	})
}

// spaces is an endless input.
type spaces struct{}

func (spaces) Read(p []byte) (int, error) { return copy(p, bytes.Repeat([]byte{' '}, len(p))), nil }

func TestEveryInputIsBounded(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	walk(t, func(t *testing.T, e operations.Entry) {
		_, err := e.Decode(operations.Caller{}, io.NopCloser(spaces{}), e.NewInput())
		if large, ok := errors.AsType[*http.MaxBytesError](err); !ok || large.Limit != e.MaxBody {
			t.Errorf("an endless input gives %v, want the limit of %d bytes", err, e.MaxBody)
		}
		if _, err := e.Decode(operations.Caller{}, io.NopCloser(strings.NewReader(`{"unheard_of":1}`)), e.NewInput()); err == nil {
			t.Error("an unknown field was accepted")
		}
	})
}

func TestEveryActionIsJournalledWithItsOutcome(t *testing.T) {
	walk(t, func(t *testing.T, e operations.Entry) {
		c, failure := webUser(t.TempDir()), errors.New("no gift from Pia")
		if _, answered, err := attempt(t, e, c, nil); err != nil || !answered {
			t.Fatalf("success: answered = %v, error = %v", answered, err)
		}
		if _, answered, err := attempt(t, e, c, failure); !errors.Is(err, failure) || answered != e.Streams {
			t.Fatalf("failure: answered = %v, error = %v", answered, err)
		}

		got := journalOf(t, c.Data)
		switch {
		case e.Effect == operations.Reads || e.Effect == operations.Records:
			if len(got) > 0 {
				t.Errorf("the journal has %v, want nothing", got)
			}
		case len(got) != 2 || got[0].What != e.Journal || got[0].Who != c.Name ||
			got[0].Outcome != journal.Done || got[1].Outcome != journal.Failed:
			t.Errorf("the journal has %v, want one success and one failure", got)
		case e.Effect == operations.Exports && strings.Contains(got[1].Error, "Pia"):
			t.Errorf("the journal quotes a name: %s", got[1].Error)
		}
	})
}

func TestUnwritableJournalStopsActions(t *testing.T) {
	data := nodetest.NewNode(t).Dir
	if err := os.Mkdir(filepath.Join(data, journal.File), 0o700); err != nil {
		t.Fatal(err)
	}
	walk(t, func(t *testing.T, e operations.Entry) {
		for _, way := range []journal.Way{journal.Web, journal.Socket, journal.Command} {
			var log bytes.Buffer
			ran, _, err := attempt(t, e, operations.Operator("anna", way, data, slog.New(slog.NewTextHandler(&log, nil))), nil)

			wantWarning := way != journal.Web && (e.Effect == operations.Exports || e.Lenient)
			wantError := e.Journal != "" && !wantWarning
			wantRun := !wantError || (way == journal.Command && e.Effect == operations.Creates)
			if ran != wantRun || errors.As(err, new(*journal.WriteError)) != wantError || (log.Len() > 0) != wantWarning {
				t.Errorf("%s: ran = %v, error = %v, warning = %q; want %v, %v, %v", way, ran, err, &log, wantRun, wantError, wantWarning)
			}
		}
	})
}

func TestDryRunsAreRecognised(t *testing.T) {
	t.Parallel()
	var roll ballotops.Roll
	var statement bookops.StatementFile
	var mailing serviceops.KeyedMailing
	for in, flag := range map[any]*bool{&roll: &roll.DryRun, &statement: &statement.DryRun, &mailing: &mailing.DryRun} {
		for _, *flag = range []bool{false, true} {
			if got := operations.IsDryRun(in); got != *flag {
				t.Errorf("isDryRun(%T) = %v, want %v", in, got, *flag)
			}
		}
	}
}

// An operator needs these most when the disk is full.
func TestOperatorContinuesIfAppendingFails(t *testing.T) {
	t.Parallel()
	data := nodetest.NewNode(t).Dir
	nodetest.Must(t, os.Mkdir(filepath.Join(data, journal.LockFile), 0o700))
	for _, e := range []*operations.Entry{operations.BackUp.Entry(), operations.SetLogLevels.Entry, operations.MakeLoginCode.Entry, operations.ChooseAddress.Entry, serviceops.ResumeMail.Entry} {
		var log bytes.Buffer
		operator := operations.Operator("anna", journal.Socket, data, slog.New(slog.NewTextHandler(&log, nil)))
		if _, answered, err := attempt(t, *e, operator, nil); !answered || err != nil || log.Len() == 0 {
			t.Errorf("%s: answered = %v, error = %v, warning = %q; want an answer and a warning", e.Journal, answered, err, &log)
		}
		if _, _, err := attempt(t, *e, webUser(data), nil); !errors.As(err, new(*journal.WriteError)) {
			t.Errorf("%s in the console: error = %v, want a journal error", e.Journal, err)
		}
	}
}
