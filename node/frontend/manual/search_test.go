package manual

import (
	"slices"
	"strings"
	"sync"
	"testing"

	"pyvnode/docs"
	"pyvnode/node/frontend/manual/search"
)

var manualIndex = sync.OnceValues(func() (*search.Index, error) {
	pages, err := readPages(docs.Files, docs.Pages())
	if err != nil {
		return nil, err
	}
	return buildIndex(pages)
})

// topicsFound returns the names of the best sections for a query.
func topicsFound(t *testing.T, query string, limit int) (topics []string) {
	t.Helper()
	index, err := manualIndex()
	must(t, err)
	for _, hit := range index.Find(query, limit) {
		topics = append(topics, hit.Topic)
	}
	return topics
}

func TestSearchFindsTheSubjectFirst(t *testing.T) {
	t.Parallel()
	for query, want := range map[string]string{
		"member didn't get email":           "email-the-cards#4-help-a-member-who-has-no-card",
		"add a member after voting started": "voting-problems#cards-and-members",
		"proxy vote":                        "hold-a-meeting#2-appoint-proxies",
		"import bank statement":             "each-month#2-import-it",
		"webhook":                           "api#follow",
		"delete a person's data":            "private-details#erase-details",
		"change the deadline":               "voting-problems#change-or-cancel-a-vote",
		"cancel a vote":                     "voting-problems#change-or-cancel-a-vote",
		"wrong amount":                      "start-a-book#correct-a-mistake",
		"2fa":                               "users#second-factors",
		"what's new":                        "changelog",
		"budget":                            "each-year#6-set-a-budget",
		"AGM":                               "hold-a-meeting",
		"cron":                              "verifying-node#3-check-every-hour",
	} {
		if got := topicsFound(t, query, 1); !slices.Contains(got, want) {
			t.Errorf("%q finds %q, want %s", query, got, want)
		}
	}
}

func TestSearchAnswersQuestions(t *testing.T) {
	t.Parallel()
	for query, want := range map[string]string{
		"frozen-log": "verifying-node#when-the-check-fails",
		"old-audit":  "warnings#warnings-about-a-node",
		"GDPR":       "private-details#erase-details",

		"Can I give people until Sunday instead of Friday to vote?": "voting-problems#change-or-cancel-a-vote",
		"How do I chase up the ones who haven't bothered voting?":   "email-the-cards#5-remind-members-and-send-the-result",
		"What happens if the election ends in a draw?":              "voting-problems#the-result",
		"Do abstentions count towards the majority?":                "ballots#majorities-and-turnout",
		"Our hall has no broadband":                                 "vote-from-home#if-everybody-is-in-one-room",
		"Somebody proposed a new motion on the night":               "hold-a-meeting#4-chair-the-votes",

		"Will anyone be able to tell how I voted?":      "what-members-see#who-can-see-your-vote",
		"Can I change my vote after I've submitted it?": "what-members-see#3-change-your-mind",
		"The QR code on my card won't scan":             "what-members-see#1-open-your-card",

		"I typed 500 instead of 50 for a donation":                  "start-a-book#correct-a-mistake",
		"How do I keep the building appeal money apart?":            "start-a-book#2-add-funds-and-accounts",
		"A cheque we wrote hasn't been cashed yet":                  "each-month#4-reconcile",
		"Where do I produce the accounts for the regulator?":        "each-year#2-print-the-annual-report",
		"The same standing order comes in every month":              "statements#rules",
		"What do I send to our independent examiner?":               "each-year#4-have-the-accounts-examined",
		"How do I check that the books haven't been tampered with?": "verifying-node#2-check-it",

		"How do I move everything onto my new PC?": "restore-and-repair#move-to-a-new-computer",
		"The only admin is locked out":             "use-the-console#if-somebody-cannot-log-in",
		"how do I shut it down safely":             "install#start-and-stop",
		"The server has run out of space":          "troubleshooting#the-disk-is-full",
	} {
		if got := topicsFound(t, query, 3); !slices.Contains(got, want) {
			t.Errorf("%q finds %q, want %s among them", query, got, want)
		}
	}
}

func TestSearchReadsQueriesAlike(t *testing.T) {
	t.Parallel()
	for query, plain := range map[string]string{
		"How do I RESTORE my backups?": "restoring backup",
		"the treasurer’s report":       "treasurer report",
		"organization":                 "organisation",
		"can't sign in":                "cannot log in",
		"chasing":                      "chase",
		"reconcil":                     "reconcile",
		"pasword":                      "password",
		"recieve":                      "receive",
		"quorom":                       "quorum",
		"\x00\xff<tie>":                "tie",

		strings.Repeat("tie ", 40) + "budget":         "tie",
		"tie" + strings.Repeat(" ", 1<<20) + "budget": "tie",
	} {
		got := topicsFound(t, query, 5)
		if want := topicsFound(t, plain, 5); len(got) == 0 || !slices.Equal(got, want) {
			t.Errorf("%.50q finds %q, but %q finds %q", query, got, plain, want)
		}
	}

	for _, query := range []string{"", "xyzzy", "how is it", "日本語", strings.Repeat("z", 1<<20)} {
		if got := topicsFound(t, query, 5); len(got) > 0 {
			t.Errorf("%.50q finds %q, want nothing", query, got)
		}
	}
}

func TestKeywordsNameSections(t *testing.T) {
	t.Parallel()
	index, err := manualIndex()
	must(t, err)

	for topic := range search.Keywords() {
		if !slices.ContainsFunc(index.Sections, func(s search.Section) bool { return s.Topic == topic }) {
			t.Errorf("keywords.txt lists %s, which the manual lacks", topic)
		}
	}
}
