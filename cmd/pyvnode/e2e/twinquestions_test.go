package e2e

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
)

// The questions that end every story. SUBJECT stands for the title of each book or ballot, REF for
// each reference in the story's variable REFS, and KEY for the flag that opens the vault.
var (
	generalQuestions = []string{
		"book list", "book proposals", "election list", "election check", "members list --table KEY",
		"audience", "user list", "mail status", "doctor",
	}
	bookQuestions = []string{
		"book balance SUBJECT", "book check SUBJECT", "book templates SUBJECT", "book inbox SUBJECT",
		"book inbox SUBJECT --lines KEY", "book rules SUBJECT KEY", "book entries SUBJECT --corrected KEY",
		"book entries SUBJECT --no-receipt KEY", "book donors SUBJECT --as csv KEY", "book statements SUBJECT KEY",
		"book tax-claim SUBJECT --scheme gift-aid KEY", "book export SUBJECT --as csv", "book export SUBJECT --as hledger-cleared",
		"book report SUBJECT annual --year 2026 KEY", "book report SUBJECT annual --year 2026 --basis accrual",
		"book report SUBJECT receipts --since 2026-01-01 --until 2026-12-31",
		"book report SUBJECT spending --since 2026-01-01 --until 2026-12-31",
		"book report SUBJECT budget --since 2026-01-01 --until 2026-12-31",
		"book report SUBJECT owed --until 2026-12-31 KEY",
		"book audit-pack SUBJECT --output PACK --force KEY", "book verify-pack PACK",
	}
	entryQuestions  = []string{"book trace SUBJECT REF", "book acknowledge SUBJECT REF KEY", "book receipts SUBJECT REF KEY"}
	ballotQuestions = []string{
		"election status SUBJECT", "election tally SUBJECT", "election summary SUBJECT", "election events SUBJECT",
		"election result SUBJECT", "election voters SUBJECT KEY", "election minutes SUBJECT --names KEY",
		"election check SUBJECT --vault KEY", "meeting status SUBJECT", "meeting attendance SUBJECT --names KEY",
		"mail list card SUBJECT KEY",
	}
)

// askEverything is "questions". It asks about every book and ballot, and reads the sent mail and the pages.
func (w *world) askEverything() {
	w.settle()
	titles := map[string]string{} // by ID
	w.askAll(generalQuestions, "", "")

	for _, listed := range rowsOf[books.ListedBook](w, "book", "list") {
		if listed.Continued { // its title means its successor
			continue
		}
		b := rowsOf[books.BookBalance](w, "book", "balance", listed.ID.String())[0]
		labels := map[string][]string{b.Title: b.StableIDOf(b.ID).Keys()}
		for _, a := range b.Accounts {
			labels[a.Label] = append(labels[a.Label], b.StableIDOf(a.ID).Keys()...)
		}
		for _, f := range b.Funds {
			labels[f.Label] = append(labels[f.Label], b.StableIDOf(f.ID).Keys()...)
			w.ask("book", "statement", b.Title, f.Label)
		}
		for label, ids := range labels {
			for _, id := range ids {
				titles[id] = label
			}
		}

		w.askAll(bookQuestions, b.Title, "")
		for ref := range strings.FieldsSeq(w.ts.Getenv("REFS")) {
			w.askAll(entryQuestions, b.Title, ref)
		}
	}
	for _, b := range rowsOf[ballots.ListedBallot](w, "election", "list") {
		titles[b.ID.String()] = b.Title
		w.askAll(ballotQuestions, b.Title, "")
	}

	w.note("audit --recount", fmt.Sprint("exit code ", w.pyvnode("audit", "--recount").code))
	w.noteSentMail()
	w.readPages(titles)
	w.ended = true
}

// mistyped matches the errors of a question that would compare nothing in either run.
var mistyped = regexp.MustCompile(`unknown (flag|command)|no terminal to ask`)

func (w *world) askAll(questions []string, subject, ref string) {
	values := map[string]string{
		"SUBJECT": subject,
		"REF":     ref,
		"KEY":     w.ts.Getenv("KEY"),
		"PACK":    w.path(subject + ".zip"),
	}
	for _, question := range questions {
		args := strings.Fields(question)
		for i, arg := range args {
			if value, ok := values[arg]; ok {
				args[i] = value
			}
		}
		if r := w.ask(args...); mistyped.MatchString(r.stderr) {
			w.ts.Fatalf("the question %q is mistyped: %s", question, r.stderr)
		}
	}
}

var mailHeader = regexp.MustCompile(`(?m)^(To|Subject): .*`)

// noteSentMail notes the recipients and the subject of each message.
func (w *world) noteSentMail() {
	sent, _ := os.ReadFile(w.path("sent")) // a story need not send any
	var lines []string
	for pair := range slices.Chunk(mailHeader.FindAllString(string(sent), -1), 2) {
		slices.Sort(pair)
		lines = append(lines, strings.Join(pair, " "))
	}
	w.note("sent mail", strings.Join(lines, "\n"))
}
