package api_test

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/api"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

func TestDrafts(t *testing.T) {
	draft := api.ExampleDraft()
	text := must(json.Marshal(draft))
	equal(t, must(api.ReadBallotDraft(text)), draft)
	equal(t, must(api.ReadBallotFile(text, "")), draft)
	equal(t, api.DraftOf(&election.Definition{Title: "Roof"}).Title, "Roof")
}

func TestBallotAtADesk(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	p := newParty(t, "alice")
	e := api.NewElections(p.reader, api.ElectionOptions{Writer: p.writer})
	roof := api.BallotQuestion{Ballot: "Roof"}

	draft := ballottest.Roof()
	draft.Original = true
	ballot := ballottest.Act(t, e, api.Act{Action: election.ActionDefine, Draft: draft}).Ballot.ID
	equal(t, api.CardFilesOf(p.dir, ballot).Dir, filepath.Join(p.dir, "cards", ballot.String()))

	ballottest.VoteAtDesk(t, e, "Roof", ballottest.Choosing("yes", "", "")...)
	cast := ballottest.Act(t, e, api.Act{Action: election.ActionCast, Ballot: "Roof", Voter: "v1", Chosen: []string{"yes"}})
	equal(t, api.SlipOf(p.genesis, cast, ledgertest.Start).Code, cast.Slip)

	exported := must(api.ExportToOriginal(ctx, e, api.ToOriginal{Ballot: "Roof", Dir: t.TempDir()}, nil))
	equal(t, must(api.ReadBallotFile(must(os.ReadFile(exported.Files[0])), "")).Title, "Roof")

	ballottest.Act(t, e, api.Act{Action: election.ActionClosing, Ballot: "Roof"})
	closing, _ := p.store.Row(p.own)
	for _, action := range []election.Action{election.ActionShut, election.ActionView} { // a running node writes these itself
		text := ledgertest.Fresh(t, must(election.ClosingsPayload(action, []ledger.Hash{closing.Hash})))
		must(p.writer.By(authority.Node()).WriteOne(ctx, api.Input{Kind: election.KindBallot, Text: text}))
	}
	ballottest.Act(t, e, api.Act{Action: election.ActionClose, Ballot: "Roof"})
	ballottest.Act(t, e, api.Act{Action: election.ActionResult, Ballot: "Roof"})

	equal(t, must(api.CheckBallot(ctx, e, roof, nil, nil)).Votes, 2)
	equal(t, must(api.Publish(ctx, e, "Roof")).Tally.Document.Questions[0].Elected, []string{"yes"})

	certificate := tempFile(t, must(e.Certificate(ctx, roof, nil)).Bytes)
	equal(t, must(api.CheckCertificate(p.genesis, certificate)).Signed, []ledger.Origin{p.own})

	voters := must(api.Participation(ctx, e, roof, nil))
	equal(t, len(voters), 3)
	equal(t, voters[1].Took, api.TookPart)

	var list strings.Builder
	nodetest.Must(t, api.WriteVoters(&list, []api.NamedVoter{{Voter: voters[1].Voter}}))
	contains(t, list.String(), ",v1,")

	var results strings.Builder
	nodetest.Must(t, must(api.NewBallotTable(ctx, e, roof, api.ResultsTable, nil)).CSV(&results))
	contains(t, results.String(), "Yes,2")

	dir := t.TempDir()
	equal(t, len(must(api.WriteTables(ctx, e, roof, dir, false, nil))), 6)
	equal(t, string(must(os.ReadFile(filepath.Join(dir, api.ResultsTable+".csv")))), results.String())
}

func TestArchiveOfASecretBallot(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	file := must(api.OpenEntries(ctx, "../../ledger/election/testdata/histories/sealed.entries", api.DirOptions{}, nil, nil))
	defer file.Close()
	e := api.NewElections(file.Reader, api.ElectionOptions{})
	ballot := must(e.List(ctx, api.ListBallots{}, nil))[0]

	var archive bytes.Buffer
	nodetest.Must(t, api.WriteArchive(ctx, e, api.BallotQuestion{Ballot: ballot.ID.String()}, nil, &archive))
	equal(t, must(tar.NewReader(&archive).Next()).Name, "BELENIOS")
	contains(t, archive.String(), `"type":"Result"`)
}

func TestVault(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	p := newParty(t, "alice")
	key := must(vault.CreateKeyFile(filepath.Join(t.TempDir(), "key"), p.dir))
	nodetest.Must(t, api.CreateVault(ctx, p.dir, key))
	v := must(api.OpenVault(ctx, p.dir, key))
	defer v.Close()

	ballot := ledger.Hash{1}.String()
	people := must(api.ReadPeople(strings.NewReader(`{"name": "Voter One"}`)))
	kept := must(api.PutPeople(ctx, v, ballot, people))[0]
	id := must(api.EntriesOf(v, ballot))[0]
	equal(t, id, kept.ID)
	equal(t, api.VaultEntryOf(v, must(v.Get(id))).Commit, kept.Commit)

	revelation := must(json.Marshal(must(v.Reveal(kept.Commit))))
	equal(t, must(api.VerifyRevelation(bytes.NewReader(revelation), &kept.Commit)).Person.Name, "Voter One")
	_, err := api.VerifyRevelation(bytes.NewReader(revelation), new(ledger.Hash))
	failsWith(t, err, "commitment-mismatch")
}
