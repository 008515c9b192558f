package frontend_test

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/nodetest/webtest"
)

const underWay = "Working on it. You can leave this page."

// submitAndLeave sends a form in the background, because its request waits for the job that it starts.
// The returned function abandons the request, like a user who leaves the page.
func (l *laptop) submitAndLeave(path string, form url.Values) (leave func()) {
	ctx, cancel := context.WithCancel(l.t.Context())
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, l.URL+path, strings.NewReader(form.Encode()))
	nodetest.Must(l.t, err)
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")

	var request sync.WaitGroup
	request.Go(func() {
		if answer, err := l.officer.Do(r); err == nil { // the pages show the outcome
			_ = answer.Body.Close()
		}
	})
	return func() {
		cancel()
		request.Wait()
	}
}

// whileVaultIsBusy calls look while writes to the vault are blocked, which holds a job. Pages that read
// the vault then wait for that job.
func (l *laptop) whileVaultIsBusy(look func()) {
	l.t.Helper()
	nodetest.Must(l.t, vault.WithWriteLock(l.t.Context(), l.Dir, func() error {
		look()
		return nil
	}))
}

// liveParts returns the first update of a page's live parts.
func (l *laptop) liveParts(path string, wants ...string) webtest.Answer {
	l.t.Helper()
	r, err := http.NewRequest(http.MethodGet, l.URL+"/api/parts"+path, nil)
	nodetest.Must(l.t, err)
	r.Header.Set("Accept", "application/json")
	return l.Do(l.officer, r).Want(l.t, http.StatusOK, wants...)
}

// showsProgress waits until a page says text, and checks that its live parts say so too.
func (l *laptop) showsProgress(path, text string) {
	l.t.Helper()
	l.WaitFor(l.officer, path, text)
	l.page(path, text)
	l.liveParts(path, text)
}

func TestProgressOfOpeningAVote(t *testing.T) {
	t.Parallel()
	l := newLaptop(t)
	draft := l.draft()

	l.badLogin.Store(true)
	webtest.CheckPage(t, draft, l.open(draft).Want(t, http.StatusOK, "refused the login", "Open and send").Text)
	l.badLogin.Store(false)

	// The job logs in to the mailbox first, so a slow mail server holds it.
	l.slowLogin.Lock()
	answerLogin := sync.OnceFunc(l.slowLogin.Unlock)
	defer answerLogin()
	leave := l.submitAndLeave(draft+"/open", url.Values{"shown": {l.page(draft).Value(t, "shown")}})
	l.WaitFor(l.officer, draft, underWay)
	leave()
	if l.page(draft, "Opening the vote", "<progress").Header.Get("Refresh") == "" {
		t.Error("the progress page does not reload")
	}

	answerLogin()
	l.wantOpenedOnce(lastPage(t, l.outcome(draft)))
}

func TestProgressOfAddingMembers(t *testing.T) {
	t.Parallel()
	l := newLaptop(t)
	ballot := l.DefineVote(l.officer, "title", "Chair", "q0-list", "Ana\nBo", "votes", "recorded")
	list := ballot + "/list"
	l.page(list, "Add 5 members")
	l.liveParts(list)

	l.Upload(l.officer, list+"/enter", "Name,Number\nAl,1\nBo,1\n").Want(t, http.StatusSeeOther)
	l.showsProgress(list, "nothing was written")
	l.showsProgress(ballot, "nothing was written")

	l.whileVaultIsBusy(func() {
		leave := l.submitAndLeave(list+"/enter", url.Values{"source": {"members"}})
		l.showsProgress(ballot, "Adding them now")
		leave()
		l.liveParts(list, underWay)
		l.Upload(l.officer, list, "").Want(t, http.StatusUnprocessableEntity, underWay) // the page without its preview
	})
	l.showsProgress(ballot, "5 members can vote.")
	l.liveParts(list, "5 members were added.")
	wantUnseen(t, l.page(list), underWay)
}

// newDeskVote returns the path of a vote whose members vote at this node's desk, and the desk's name.
func newDeskVote(t *testing.T) (l *laptop, ballot, desk string) {
	l = newLaptop(t)
	desk = l.Node.Status().ID.String()
	ballot = l.DefineVote(l.officer, "title", "Chair", "q0-list", "Ana\nBo", "votes", "recorded", "desk", desk)
	l.post(ballot+"/list/enter", "source", "members", "otherwise", desk)
	l.WaitFor(l.officer, ballot, "5 members can vote.")
	return l, ballot, desk
}

func TestProgressOfMovingMembers(t *testing.T) {
	t.Parallel()
	l, ballot, desk := newDeskVote(t)
	move := ballot + "/move"
	l.page(move)
	l.liveParts(move)

	l.post(move, "from", "Town hall", "to", "card", "sure", "yes")
	l.showsProgress(move, "Town hall")

	l.whileVaultIsBusy(func() {
		l.post(move, "from", desk, "to", "card", "sure", "yes")
		l.showsProgress(move, underWay)
	})
	l.showsProgress(move, "5 members were moved.")
}

func TestProgressOfClosingAVote(t *testing.T) {
	t.Parallel()
	l, ballot := newProxyVote(t)
	l.Step(l.officer, ballot+"/do/open")

	// A page that is out of date can ask for the close before the end of voting.
	l.post(ballot+"/do/close", "header", l.page(ballot+"/do/closing").Value(t, "header"))
	l.showsProgress(ballot, "note bad")

	ballottest.Act(t, l.elections(), ballots.Act{Action: election.ActionClosing, Ballot: strings.TrimPrefix(ballot, "/elections/")})
	l.showsProgress(ballot, "closing did not finish")

	l.Step(l.officer, ballot+"/do/close")
	l.showsProgress(ballot, "See the result")
}

func TestProgressOfAMailing(t *testing.T) {
	t.Parallel()
	l, ballot := newProxyVote(t)
	mailing := ballot + "/mail?kind=card"
	l.page(mailing, "Send 2 emails")

	l.slowLogin.Lock()
	answerLogin := sync.OnceFunc(l.slowLogin.Unlock)
	defer answerLogin()
	l.post(ballot + "/mail/send?kind=card")
	l.page(mailing, "Sending 2 emails")
	l.page("/mail", "Sending 2 emails")
	l.liveParts(ballot)

	answerLogin()
	l.showsProgress(ballot, "2 cards emailed.")
	l.page(mailing, "Emailed")
}
