package api_test

import (
	"bytes"
	"context"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/election"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/recount"
	"pyvnode/node"
	"pyvnode/node/api"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// The manual promises these names of the ledger packages. TestAuditAndRecount uses the others.
var (
	_ func([]byte) (*ledger.Genesis, error)                                      = ledger.ParseGenesis
	_ func([]byte) (*proof.Receipt, error)                                       = proof.ParseReceipt
	_ func(*proof.Receipt, *ledger.Genesis) (*proof.Proven, error)               = (*proof.Receipt).Verify
	_ func([]byte) (*proof.Evidence, error)                                      = proof.ParseEvidence
	_ func(*proof.Evidence, *ledger.Genesis) error                               = (*proof.Evidence).Verify
	_ func(*ledger.Genesis, []byte) (*election.Document, []ledger.Origin, error) = election.CheckCertificate
	_ func(*ledger.Genesis, []byte) (*election.Summary, []ledger.Origin, error)  = election.CheckSummaryCertificate
	_ func(context.Context, io.Reader, audit.Options) (*audit.Report, error)     = audit.EntryFile
	_ func(context.Context, string, audit.Options) (*audit.Report, error)        = audit.Directory
)

// village returns a data directory with the ballot "Roof" and the book "Relief", which holds 25 dollars.
// It also returns an export of that ledger.
func village(t *testing.T) (dir string, export []byte) {
	t.Helper()
	ctx := t.Context()
	dir = t.TempDir()
	_, _, err := node.FoundNetwork(ctx, dir, ledger.GenesisDoc{Name: "Village"})
	nodetest.Must(t, err)
	n, err := node.OpenForWriting(ctx, node.Options{Data: dir}, nil)
	nodetest.Must(t, err)

	roof := ballottest.Roof()
	roof.Title = "Roof"
	ballottest.Act(t, n.Elections(n.Writer), ballots.Act{Action: election.ActionDefine, Draft: roof})
	for _, act := range []books.BookAct{
		{Create: &books.NewBook{Title: "Relief"}},
		{Book: "Relief", Fund: &books.NewFund{Label: "General"}},
		{Book: "Relief", Account: &books.NewAccount{Label: "Cash", Class: "holding", Asset: "USD/2"}},
		{Book: "Relief", Account: &books.NewAccount{Label: "Gifts", Class: "income", Asset: "USD/2"}},
		{Book: "Relief", Post: &books.NewTransaction{Type: "donation", Amount: "25"}},
	} {
		_, err := books.NewBooks(n.Reader, n.Writer, nil).Act(ctx, act, nil)
		nodetest.Must(t, err)
	}

	var out bytes.Buffer
	_, err = n.ExportChain(ctx, &out, nil)
	nodetest.Must(t, err)
	nodetest.Must(t, n.Close())
	return dir, out.Bytes()
}

func checkVillage(t *testing.T, r *records.Reader) {
	t.Helper()
	ctx := t.Context()
	elections := api.NewElections(r, api.ElectionOptions{})
	tally, err := elections.Tally(ctx, api.TallyQuestion{BallotQuestion: api.BallotQuestion{Ballot: "Roof"}}, nil)
	if err != nil || len(tally.Document.Questions) == 0 {
		t.Errorf("the tally is %+v: %v", tally, err)
	}
	_, err = elections.Status(ctx, api.BallotQuestion{Ballot: "Missing"}, nil)
	if err == nil || !strings.Contains(api.Explain(err).Message, "Missing") {
		t.Errorf("an unknown ballot gives %v", err)
	}

	balance, err := api.NewBooks(r, nil, nil).Balance(ctx, api.BookQuestion{Book: "Relief"}, nil)
	if err != nil || balance.Held[0].Balance != "25.00" {
		t.Errorf("the balance is %+v: %v", balance, err)
	}
}

func TestReadDirectory(t *testing.T) {
	t.Parallel()
	dir, _ := village(t)
	n, err := api.OpenForReading(t.Context(), api.Options{Data: dir})
	nodetest.Must(t, err)
	checkVillage(t, n.Reader)
	nodetest.Must(t, n.Close())
}

func TestReadExport(t *testing.T) {
	t.Parallel()
	_, export := village(t)
	file := filepath.Join(t.TempDir(), "all.entries")
	nodetest.Must(t, os.WriteFile(file, export, 0o600))

	if g, err := api.ReadGenesis(file); err != nil || g.Name != "Village" {
		t.Errorf("the genesis document is %+v: %v", g, err)
	}
	entries, err := api.OpenEntries(t.Context(), file, api.DirOptions{}, nil, nil)
	nodetest.Must(t, err)
	checkVillage(t, entries.Reader)
	nodetest.Must(t, entries.Close())
}

func TestAuditAndRecount(t *testing.T) {
	t.Parallel()
	_, export := village(t)
	report, err := audit.EntryFile(t.Context(), bytes.NewReader(export), audit.Options{})
	if err != nil || !report.Clean() {
		t.Fatalf("the audit reports %+v: %v", report, err)
	}

	counted, err := recount.Read(t.Context(), bytes.NewReader(export), recount.Options{})
	nodetest.Must(t, err)
	all, err := counted.Ballots(t.Context(), record.ContentID{})
	if err != nil || len(all) != 1 || len(counted.Books(record.ContentID{})) != 1 {
		t.Errorf("counted the ballots %+v and the books %+v: %v", all, counted.Books(record.ContentID{}), err)
	}
}

func TestManualShowsEveryName(t *testing.T) {
	t.Parallel()
	manual, err := os.ReadFile("../../docs/reference/api.md")
	nodetest.Must(t, err)
	file, err := parser.ParseFile(token.NewFileSet(), "api.go", nil, parser.SkipObjectResolution)
	nodetest.Must(t, err)

	for n := range ast.Preorder(file) {
		var name *ast.Ident
		switch n := n.(type) {
		case *ast.FuncDecl:
			name = n.Name
		case *ast.TypeSpec:
			name = n.Name
		default:
			continue
		}
		if !bytes.Contains(manual, []byte("`"+name.Name+"`")) {
			t.Errorf("the manual does not show %s", name)
		}
	}
}
