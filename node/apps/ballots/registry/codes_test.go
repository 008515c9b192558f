package registry_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

func TestCardFilesMigrateAfterAnyInterruption(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	r, ballot := registryOf(t, nodetest.NewNode(t), ballottest.Roof())
	id, err := record.ParseContentID(ballot)
	nodetest.Must(t, err)
	data := r.Vault.DataDir()
	files, original := registry.CardFilesOf(data, id), registry.CardFiles{Dir: t.TempDir()}

	ask := registry.EnterRoll{Ballot: ballot, Cards: original.Dir}
	ask.Read.Otherwise = "card"
	_, err = r.EnterRoll(ctx, strings.NewReader("name\nAda Lovelace\nBen Okri\n"), ask, nil)
	nodetest.Must(t, err)
	held, err := original.Codes()
	nodetest.Must(t, err)
	_, err = r.Reissue(ctx, registry.Reissue{Ballot: ballot, Voter: held[0].VoterID}, nil, func(a *cards.About, v *cards.Voter) error {
		return ballottest.WriteCardFile(original.Dir, a, v)
	})
	nodetest.Must(t, err)
	names, err := original.List()
	nodetest.Must(t, err)

	// Each round restores the files as a crash would leave them: the first n intact, the next half destroyed.
	const unreadable = "card-of-0.1.0.html"
	for n := len(names); n >= 0; n-- {
		nodetest.Must(t, files.Remove())
		nodetest.Must(t, os.CopyFS(files.Dir, os.DirFS(original.Dir)))
		nodetest.Must(t, os.WriteFile(filepath.Join(files.Dir, unreadable), []byte("<section >"), 0o600))
		for _, name := range names[n:] {
			nodetest.Must(t, os.Rename(filepath.Join(files.Dir, name), filepath.Join(files.Dir, names[n]+".shred")))
		}
		nodetest.Must(t, registry.MigrateCardFiles(ctx, r.Vault))

		held, err := registry.Codes(r.Vault, id)
		nodetest.Must(t, err)
		out, err := r.Reprint(ctx, ballot, held, nil)
		nodetest.Must(t, err)
		left, _ := filepath.Glob(filepath.Join(files.Dir, "[cs]*"))
		if len(held) != 3 || out.Cards != 2 || !slices.Equal(left, []string{filepath.Join(files.Dir, unreadable)}) {
			t.Fatalf("%d files intact: %d codes, %d valid cards, files %v", n, len(held), out.Cards, left)
		}
	}

	for _, action := range []election.Action{election.ActionOpen, election.ActionClosing, election.ActionClose} {
		ballottest.Act(t, r.Elections, ballots.Act{Action: action, Ballot: ballot})
		nodetest.Must(t, registry.DeleteSpentCodes(ctx, data, r.Elections))
		if kept := registry.HasCodes(data, id); kept == (action == election.ActionClose) {
			t.Errorf("after %s, the codes are kept: %v", action, kept)
		}
	}
}
