package ballots

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"reflect"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/base/problem"
)

// notInLedger replaces [notInCertificate] after a recount.
const notInLedger = "later decisions, and any restores, challenges, evidence and proofs that this copy of the ledger lacks"

// RecountCertificate compares a certificate with a count of the ledger, and reports whether it could.
// If it could not, as with a copy that ends too early, it adds the reason to c.NotChecked. An error
// means that the ledger contradicts the certificate.
func RecountCertificate(ctx context.Context, e Reader, c *CheckedCertificate) (recounted bool, err error) {
	signed, err := c.Document.Digest()
	if err != nil {
		return false, err
	}

	q := TallyQuestion{BallotQuestion: BallotQuestion{Ballot: c.Document.Ballot.String()}}
	t, err := e.Tally(ctx, q, nil)
	if err == nil && !slices.EqualFunc(c.Document.Questions, t.Definition.Questions, fitsQuestion) {
		return false, falseCertificate(signed, t.Digest)
	}
	if err == nil && t.Document.Domain != c.Document.Domain {
		if Settled(t.Final) && resultsConflict(c.Document, t.Document) {
			return false, contradictedCertificate(t.BallotName)
		}
		q.At = c.Document.Domain.String()
		t, err = e.Tally(ctx, q, nil)
	}
	if err == nil && t.Document.Sealed != nil && t.Document.Sealed.Opened == 0 {
		err = errors.New("its totals are not decrypted")
	}
	if err != nil {
		c.NotChecked = append(c.NotChecked, notRecounted(err))
		return false, nil
	}

	if t.Digest != signed {
		return false, falseCertificate(signed, t.Digest)
	}
	c.LeftOut = t.LeftOut
	c.NotChecked = limitsAfterRecount(c.NotChecked)
	return true, refuseContradicted(t.BallotName, t.Decryption)
}

// RecountSummaryCertificate is like [RecountCertificate] for the certificate of a summary. It also
// adds the ledger's warnings to c.
func RecountSummaryCertificate(ctx context.Context, e Reader, c *CheckedSummary) (recounted bool, err error) {
	signed, err := c.Document.Certification()
	if err != nil {
		return false, err
	}

	q := BallotQuestion{Ballot: c.Document.Ballot.String()}
	s, err := SummaryOf(ctx, e, q, nil)
	if err == nil {
		c.Warnings = MergeWarnings(c.Warnings, s.Warnings)
	}
	if err == nil && s.Document.At != c.Document.At {
		if s.Ended && Settled(s.Final) && summariesConflict(c.Document, s.Document) {
			return false, contradictedCertificate(s.BallotName)
		}
		q.At = c.Document.At.String()
		s, err = SummaryOf(ctx, e, q, nil)
	}
	if err != nil {
		c.NotChecked = append(c.NotChecked, notRecounted(err))
		return false, nil
	}

	if s.Digest != signed.Digest {
		return false, falseCertificate(signed.Digest, s.Digest)
	}
	c.NotChecked = limitsAfterRecount(c.NotChecked)
	return true, s.refuseContradicted()
}

// resultsConflict reports whether a ballot was closed twice, with different totals. An old copy of the
// ledger can lack a close, but only a rewritten one has another.
func resultsConflict(a, b *election.Document) bool {
	for _, d := range []*election.Document{a, b} {
		if d == nil || d.Close == nil {
			return false
		}
		if encrypted := d.Sealed != nil && d.Sealed.Opened == 0; encrypted {
			return false
		}
	}
	if *a.Close == *b.Close {
		return false
	}

	// The questions are compared as they are signed, which omits the numbers that secret totals hide.
	first, _ := json.Marshal(a.Questions) // plain values
	second, _ := json.Marshal(b.Questions)
	return !bytes.Equal(first, second)
}

// summariesConflict reports whether neither of two summaries of an ended meeting or ballot can be a later
// version of the other. A later one may only add decryptions, and decisions on ties.
func summariesConflict(a, b *election.Summary) bool {
	return !slices.EqualFunc(a.Items, b.Items, func(x, y election.ItemSummary) bool {
		if x.Ballot != y.Ballot || resultsConflict(x.Document, y.Document) {
			return false
		}
		if x.State != y.State {
			return x.State == election.StateUnfinished || y.State == election.StateUnfinished
		}

		shared := min(len(x.Decisions), len(y.Decisions))
		return reflect.DeepEqual(x.Tellers, y.Tellers) && slices.EqualFunc(x.Decisions[:shared], y.Decisions[:shared], sameDecision)
	})
}

func sameDecision(a, b election.Decision) bool {
	return a.Question == b.Question && slices.Equal(a.Options, b.Options)
}

// fitsQuestion reports whether q has a label for each option of r. Even a stale copy can tell.
func fitsQuestion(r election.QuestionResult, q DraftQuestion) bool {
	return len(r.All.Options) <= len(q.Options)
}

func notRecounted(err error) string {
	return "whether the ledger gives this result, because this copy cannot be recounted: " + problem.MessageOf(err)
}

func limitsAfterRecount(limits []string) []string {
	limits = slices.DeleteFunc(limits, func(text string) bool { return text == notInCertificate || text == leftOutUnknown })
	return append(limits, notInLedger)
}

func falseCertificate(signed, counted ledger.Hash) error {
	return problem.Refuse(problem.ClassBad, "recount-failed",
		"do not rely on it; keep the certificate and the ledger, which together show who signed a false result",
		"the certificate is validly signed, but false: it has the result %s, and the recount gives %s",
		signed.Beside(counted), counted.Beside(signed))
}

func contradictedCertificate(b BallotName) error {
	return problem.Refuse(problem.ClassBad, "recount-failed",
		"keep the certificate and the ledger, which together show that the ledger was rewritten, for example by a restore. "+
			"The page verify.html shows the certificate's totals",
		"the certificate is validly signed, but the ledger contradicts it: there, %q (%s) ends with another result",
		b.Title, b.Short())
}
