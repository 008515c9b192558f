package node

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/node/core/backup"

	"filippo.io/age"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/readers"
	"pyvnode/node/core/tlog/tiles"
	"pyvnode/node/maintenance/recovery"
	"pyvnode/node/services/audience"
)

// readersRig is a private meeting that is published for everyone, with a member link and a card.
type readersRig struct {
	*meetingRig
	link election.Code
}

func newReadersRig(t *testing.T, parties int) *readersRig {
	r := &readersRig{meetingRig: newMeetingRig(t, parties, true, privateIf(true))}
	r.convene(ballots.BallotDraft{Meeting: new(ballots.DraftMeeting)}, 1, nil)
	n := r.nodes[0]
	must(t, chooseAudience(t, n, "General meeting", audience.Everyone))
	link, err := n.audiences(n.host.Writer).Link(t.Context(), false)
	must(t, err)
	r.link, err = election.ParseCode(link.Code)
	must(t, err)
	return r
}

// admitted lists the visitors who can read the meeting at a node.
func (r *readersRig) admitted(node int) string {
	n := r.nodes[node]
	site := n.pages.cast.URL()
	var all []string
	if getJSON(r.Context(), http.DefaultClient, site+"/api/v1/ballots/"+r.id.String(), new(struct{})) == nil {
		all = append(all, "stranger")
	}
	if _, err := audience.RequestPass(r.Context(), http.DefaultClient, site, audience.LinkKey(r.link), nil); err == nil {
		all = append(all, "link")
	}
	if _, err := audience.RequestPass(r.Context(), http.DefaultClient, site, r.key(voterID(0)), &r.id); err == nil {
		all = append(all, "card")
	}
	return strings.Join(all, " ")
}

func (r *readersRig) wantAdmitted(node int, want string) {
	r.Helper()
	if got := r.admitted(node); got != want {
		r.Errorf("node %d admits %q, want %q", node, got, want)
	}
}

// backUp backs up the office, and returns a function that restores and starts it.
func (r *readersRig) backUp() (restore func()) {
	key, err := backup.NewIdentity()
	must(r, err)
	o := recovery.BackupOptions{Stores: Stores, Dir: r.TempDir(), Data: r.options[0].Data}
	o.Recipients = []age.Recipient{key.Recipient()}
	_, err = recovery.Backup(r.Context(), r.nodes[0].host.Reader, o)
	must(r, err)
	return func() {
		r.stop(0)
		r.options[0].Data += "-new"
		_, err := recovery.Restore(r.Context(), o.Dir, recovery.RestoreOptions{
			Stores:  Stores,
			Options: Options{Data: r.options[0].Data},
			Unlock:  func(bool) ([]age.Identity, error) { return []age.Identity{key}, nil },
		})
		must(r, err)
		// Whether the backup has a checkpoint depends on timing. Without one, the node must sign to serve one.
		must(r, os.RemoveAll(filepath.Join(r.options[0].Data, datadir.CheckpointsFile)))
		r.start(0)
	}
}

func (r *readersRig) access() *readers.State {
	s, err := r.nodes[0].core.Access().Records.State(r.Context())
	must(r, err)
	return s
}

// addObserver starts an admitted observer as node 1.
func (r *readersRig) addObserver() {
	o := r.options[0]
	o.Data += "-obs"
	key, err := DataDir(o.Data).Join(r.Context(), r.genesis())
	must(r, err)
	must(r, r.access().Admit(r.Context(), r.nodes[0].host.Writer, key, "Auditors"))
	r.options, r.nodes = append(r.options, o), append(r.nodes, nil)
	r.start(1)
	r.awaitAdmitted(1, "stranger link card")
}

func (r *readersRig) awaitAdmitted(node int, want string) {
	r.Helper()
	r.until(fmt.Sprintf("node %d admits %q", node, want), func() bool { return r.admitted(node) == want })
}

func TestSuspensionEndsWhenPartnerReturnsRecords(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	r := newReadersRig(t, 2)
	restore := r.backUp()
	r.awaitAdmitted(1, "stranger link card")
	memberLinkOf(t, r.nodes[0], true)
	r.awaitAdmitted(1, "stranger card")
	r.stop(1)

	restore()
	r.wantAdmitted(0, "")
	log := tiles.Name(r.genesis().Network(), r.nodes[0].host.Own)
	response, err := http.Get(fmt.Sprintf("%s/tlog/%v/checkpoint", r.nodes[0].pages.public.URL(), log))
	must(t, err)
	must(t, response.Body.Close())
	if response.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("the checkpoint: %s", response.Status)
	}
	r.start(1)
	r.awaitAdmitted(0, "stranger card")
}

func TestSuspensionOfSolePartyNeedsReview(t *testing.T) {
	t.Parallel()
	r := newReadersRig(t, 1)
	r.addObserver()
	restore := r.backUp()
	memberLinkOf(t, r.nodes[0], true)
	r.awaitAdmitted(1, "stranger card")

	restore() // the observer returns records, but may have been removed since
	r.until("the observer has answered", func() bool {
		s := r.nodes[0].Status()
		return s.Agreeing == 1 && s.Confirmable
	})
	if !datadir.Restored(r.options[0].Data) {
		t.Error("the observer has ended the pause")
	}
	must(t, r.nodes[0].core.ConfirmOnlyCopy(t.Context(), true))
	r.wantAdmitted(0, "card")
	r.awaitAdmitted(1, "")
	_, err := health.DismissRestoreReport(r.options[0].Data)
	must(t, err)
	r.wantAdmitted(0, "stranger card")
}

func TestSuspensionOfRemovedObserver(t *testing.T) {
	t.Parallel()
	r := newReadersRig(t, 1)
	r.addObserver()
	observer := r.nodes[1].host.Own
	must(t, r.access().Remove(t.Context(), r.nodes[0].host.Writer, observer))
	r.awaitAdmitted(1, "")

	r.stop(0)
	r.stop(1)
	r.start(1)
	r.wantAdmitted(1, "")
	r.start(0)
	must(t, r.access().Admit(t.Context(), r.nodes[0].host.Writer, observer, "Auditors"))
	r.awaitAdmitted(1, "stranger link card")
}
