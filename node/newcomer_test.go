package node

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/base/explain"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/network/founding"
	"pyvnode/p2p/netstatus"
)

func runNewNode(t *testing.T) *party {
	t.Helper()
	dir := shortTempDir(t)
	_, err := DataDir(dir).FoundProvisional(t.Context())
	must(t, err)
	return runParty(t, dir)
}

func runOffice(t *testing.T) *party {
	t.Helper()
	dir := shortTempDir(t)
	_, _, err := FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Name: "Town", Parties: ledger.Parties{{}: "Office"}})
	must(t, err)
	return runParty(t, dir)
}

// answerChange has a node answer the office's invitation to a change of parties.
func answerChange(t *testing.T, office, guest *party) error {
	t.Helper()
	invitation, err := office.core.Parties().Invite(t.Context(), "Oak")
	must(t, err)
	_, err = guest.core.Parties().Answer(t.Context(), invitation)
	return err
}

func (p *party) writeNote(t *testing.T) error {
	t.Helper()
	wait, err := p.host.Writer.Submit(t.Context(), ledgertest.Draft(t, p.host.Genesis(), "note", 1))
	if err != nil {
		return err
	}
	return wait(t.Context())[0].Err
}

func (p *party) warns(reason string) bool {
	return slices.ContainsFunc(p.Status().Warnings, func(w health.Warning) bool { return w.Reason == reason })
}

func wantReason(t *testing.T, what string, err error, reason string) {
	t.Helper()
	if err == nil || explain.Error(err).Reason != reason {
		t.Errorf("%s: got %v, want the reason %q", what, err, reason)
	}
}

func wantWaiting(t *testing.T, p *party) {
	t.Helper()
	refusal, ok := errors.AsType[*netstatus.NotReadyError](p.writeNote(t))
	if !ok || refusal.State != netstatus.SigningInvited {
		t.Errorf("a write was not refused: %v", refusal)
	}
	if s := p.Status(); s.Signing != netstatus.SigningInvited || !p.warns(health.Invited) || p.warns("alone") {
		t.Errorf("the status is %s, with %v", s.Signing, s.Warnings)
	}
	f := p.core.Founding()
	wantReason(t, "founding alone", p.consoleNode().FoundAlone("Own", "Oak", false), health.Invited)
	wantReason(t, "planning a network", f.Begin("Own", "Oak", []string{"Elm"}, false), health.Invited)
	wantReason(t, "restoring a backup", f.Restored(), health.Invited)
	wantReason(t, "starting again", f.Abandon(), health.Invited)
}

func TestGuestOfAFounderWaitsUntilItWithdraws(t *testing.T) {
	t.Parallel()
	ctx, office, oak := t.Context(), runNewNode(t), runNewNode(t)
	founder := office.core.Founding()
	must(t, founder.Begin("Town", "Office", []string{"Oak"}, false))
	id := founder.State().Plan.Guests[0].ID()
	answer := func() {
		must(t, oak.core.Founding().Answer(ctx, founder.Invitation(id), "Oak"))
		must(t, founder.Confirm(id, oak.core.Founding().State().Joining.Phrase))
	}

	answer()
	wantWaiting(t, oak)
	wantReason(t, "answering another network", answerChange(t, runOffice(t), oak), health.Invited)

	must(t, oak.core.Parties().WithdrawAnswer(ctx, false))
	if office.consoleNode().Found(ctx, false) == nil {
		t.Fatal("a network was founded with a party that has withdrawn")
	}

	answer()
	must(t, office.consoleNode().Found(ctx, false))
	wantReason(t, "withdrawing too late", oak.core.Parties().WithdrawAnswer(ctx, false), "answer-counted")
	wantWaiting(t, oak)
}

func TestAnswerCannotBeWithdrawnOnceItIsCounted(t *testing.T) {
	t.Parallel()
	ctx, office, oak := t.Context(), runOffice(t), runNewNode(t)
	must(t, answerChange(t, office, oak))
	wantWaiting(t, oak)

	_, err := office.core.Parties().Propose(ctx, change.Plan{Add: []string{"Oak"}})
	must(t, err)
	wantReason(t, "withdrawing the answer", oak.core.Parties().WithdrawAnswer(ctx, false), "answer-counted")
	wantReason(t, "withdrawing the invitation", office.core.Parties().Uninvite(ctx, "Oak"), "proposal-pending")
}

func TestNewcomerAnswersOneInvitationAtATime(t *testing.T) {
	t.Parallel()
	ctx, office, oak := t.Context(), runOffice(t), runNewNode(t)
	must(t, answerChange(t, office, oak))
	must(t, answerChange(t, office, oak)) // A repeated invitation replaces the first.

	renamed, err := office.core.Founding().InviteKey(office.host.Genesis(), "Oak Party")
	must(t, err)
	wantReason(t, "answering under another name", oak.core.Founding().Answer(ctx, renamed, renamed.To), health.Invited)

	partners := *renamed
	partners.Node = ledgertest.Origin("partner").PeerID()
	wantReason(t, "answering another party", oak.core.Founding().Answer(ctx, &partners, partners.To), health.Invited)

	must(t, oak.core.Parties().WithdrawAnswer(ctx, false))
	must(t, oak.core.Founding().Answer(ctx, renamed, renamed.To))
}

func TestNodeWithAQueuedRecordCannotAnswer(t *testing.T) {
	t.Parallel()
	office, oak := runOffice(t), runNewNode(t)
	invitation, err := office.core.Parties().Invite(t.Context(), "Oak")
	must(t, err)
	_, err = oak.host.Writer.Submit(t.Context(), ledgertest.Draft(t, oak.host.Genesis(), "early", 2))
	must(t, err)

	if _, err := oak.core.Parties().Answer(t.Context(), invitation); !errors.Is(err, founding.ErrInUse) {
		t.Errorf("answering: %v", err)
	}
	if key := office.core.Founding().State().Plan.Guests[0].Answer; key != nil {
		t.Errorf("the office holds the answer %v", key)
	}
	must(t, oak.writeNote(t))
}

// Release 0.9.0 kept the answer only in the founding state, and let the node write.
func TestAnswerOfAnEarlierRelease(t *testing.T) {
	t.Parallel()
	office, oak := runOffice(t), runNewNode(t)
	must(t, answerChange(t, office, oak))
	must(t, oak.Close())
	dir := oak.o.Data
	must(t, os.Remove(filepath.Join(dir, founding.AnswerFile)))

	oak = runParty(t, dir)
	wantWaiting(t, oak)
	if !durable.Exists(filepath.Join(dir, founding.AnswerFile)) {
		t.Error("backups would lack the answer")
	}
	state := oak.core.Founding().State()
	must(t, oak.Close())

	must(t, new(founding.State).Write(dir))
	putNote(t, dir)
	must(t, state.Write(dir))
	oak = runParty(t, dir)
	if !oak.warns(health.CannotJoin) || oak.Status().Signing != netstatus.SigningReady {
		t.Errorf("a node with records has the status %+v", oak.Status())
	}
	must(t, oak.core.Parties().WithdrawAnswer(t.Context(), false))
	if oak.warns(health.CannotJoin) {
		t.Error("the warning outlasts the answer")
	}
}

func TestFingerprintSurvivesAChangeOfParties(t *testing.T) {
	t.Parallel()
	ctx, office, observer := t.Context(), runOffice(t), runNewNode(t)
	first := office.host.Genesis().Network()
	_, _, err := identity.CreateNext(office.o.Data)
	must(t, err)
	_, err = office.core.Parties().Propose(ctx, change.Plan{Replace: []string{"Office"}})
	must(t, err)
	office.again(t)

	s := office.Status()
	i := office.core.Founding().ToRead(office.host.Genesis())
	if s.Network == first || s.Fingerprint != first || *i.Fingerprint() != first {
		t.Errorf("the status has %v and the invitation %v, want %v", s.Fingerprint, i.Fingerprint(), first)
	}
	if check := page(t, s.Public+"/check"); !strings.Contains(check, `data-copy="`+first.String()) ||
		!strings.Contains(check, "/files/handovers.json") {
		t.Errorf("the public page offers another fingerprint, or no handovers:\n%s", check)
	}

	altered := *i
	altered.First = &ledger.Hash{1}
	wantReason(t, "a wrong fingerprint", observer.core.Founding().JoinFounded(ctx, &altered), "invitation")
	must(t, observer.core.Founding().JoinFounded(ctx, i))
}
