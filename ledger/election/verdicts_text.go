package election

import "pyvnode/ledger/count"

// The classes of verdicts. Each event of a ballot has exactly one.
const (
	Counted        count.Class = "counted"        // the winning cast
	Uncast         count.Class = "uncast"         // the winning uncast
	Withdrawn      count.Class = "withdrawn"      // the withdrawal that ended a registration
	Superseded     count.Class = "superseded"     // a vote replaced by one of the above
	Refused        count.Class = "refused"        // not allowed by the rules
	Copy           count.Class = "copy"           // the same record is authorized in another log
	Administrative count.Class = "administrative" // officers' actions, carriers, challenges
)

// The reasons that subdivide the classes.
const (
	ReasonUnsound               count.Reason = "unsound"
	ReasonMalformed             count.Reason = "malformed"
	ReasonNotAuthorised         count.Reason = "not-authorised"
	ReasonBallotMismatch        count.Reason = "ballot-mismatch"
	ReasonNotRegistered         count.Reason = "not-registered"
	ReasonForked                count.Reason = "forked"
	ReasonNotInTime             count.Reason = "not-in-time"
	ReasonBeforeOpen            count.Reason = "before-open"
	ReasonAfterShut             count.Reason = "after-shut"
	ReasonBadChoice             count.Reason = "bad-choice"
	ReasonBadProof              count.Reason = "bad-proof"
	ReasonEquivocation          count.Reason = "equivocation"
	ReasonOverwriteLimit        count.Reason = "overwrite-limit"
	ReasonUnchanged             count.Reason = "unchanged"
	ReasonDuplicateRegistration count.Reason = "duplicate-registration"
	ReasonRollMismatch          count.Reason = "roll-mismatch"
	ReasonKeyMismatch           count.Reason = "key-mismatch"
	ReasonProxyUnknown          count.Reason = "proxy-unknown"
	ReasonProxyChain            count.Reason = "proxy-chain"
	ReasonProxyLimit            count.Reason = "proxy-limit"
	ReasonProxyLate             count.Reason = "proxy-late"
	ReasonProxyHolder           count.Reason = "proxy-holder"
	ReasonAlready               count.Reason = "already"
	ReasonBeforeClosing         count.Reason = "before-closing"
	ReasonEarlyClose            count.Reason = "early-close"
	ReasonNoSuchClosing         count.Reason = "no-such-closing"

	ReasonCounted          count.Reason = "counted"
	ReasonReplacedStanding count.Reason = "replaced-standing"
	ReasonUncast           count.Reason = "uncast"
	ReasonWithdrawn        count.Reason = "withdrawn" // for a withdrawal, and for a refused vote with a higher number
	ReasonSuperseded       count.Reason = "superseded"
	ReasonCopy             count.Reason = "copy"

	ReasonDefine              count.Reason = "define"
	ReasonServe               count.Reason = "serve"
	ReasonRegistered          count.Reason = "registered"
	ReasonLate                count.Reason = "late" // for a late registration, whether accepted or refused
	ReasonReplaced            count.Reason = "replaced"
	ReasonWithdrawnBeforeOpen count.Reason = "withdrawn-before-open"
	ReasonContested           count.Reason = "contested"
	ReasonOpen                count.Reason = "open"
	ReasonClosing             count.Reason = "closing"
	ReasonShut                count.Reason = "shut"
	ReasonView                count.Reason = "view"
	ReasonClose               count.Reason = "close"
	ReasonResult              count.Reason = "result"
	ReasonReschedule          count.Reason = "reschedule"
	ReasonKey                 count.Reason = "key"
	ReasonCount               count.Reason = "count"
	ReasonCarrier             count.Reason = "carrier"
	ReasonChallenge           count.Reason = "challenge"
)

// Words is the plain-language explanation of a verdict: what happened, and what it means for the
// vote.
type Words struct {
	Class  count.Class
	Reason count.Reason
	Text   string
}

// Catalogue lists every verdict that the rules can produce, in the order of the manual.
var Catalogue = []Words{
	{Counted, ReasonCounted, "This vote counts."},
	{Counted, ReasonReplacedStanding, "The voter has since been given a new card or another desk. This vote counts until the voter votes there."},
	{Uncast, ReasonUncast, "The voter took the vote back, and has no vote now."},
	{Withdrawn, ReasonWithdrawn, "The voter withdrew from the ballot. This is final."},
	{Superseded, ReasonSuperseded, "This no longer counts, because the same voter later voted again, took the vote back or withdrew."},
	{Refused, ReasonUnsound, "This record, or an earlier one in the same log, is invalid. It is treated as if nobody had written it."},
	{Refused, ReasonMalformed, "This record lacks something that the ballot requires, or contains something that it does not allow."},
	{Refused, ReasonNotAuthorised, "Whoever recorded this was not allowed to. It is in the wrong log, comes from the wrong desk, or was not signed with the voter's card."},
	{Refused, ReasonBallotMismatch, "This record names this ballot, but gives the UUID of a different one."},
	{Refused, ReasonNotRegistered, "The registration does not exist, is no longer valid, or has not arrived yet."},
	{Refused, ReasonForked, "The party that recorded this signed two contradictory histories, and members vouched for both in time. This is in a part that does not count."},
	{Refused, ReasonNotInTime, "Too few members have vouched for this. More can still do so until the ballot ends. After that, it is too late."},
	{Refused, ReasonBeforeOpen, "The ballot was not open yet, or news of the opening had not arrived where this was recorded."},
	{Refused, ReasonAfterShut, "The desk had already stopped taking votes, because the ballot was ending."},
	{Refused, ReasonBadChoice, "The vote contains a question or option that is not on the ballot, or chooses too many or too few options."},
	{Refused, ReasonBadProof, "This secret vote comes with a wrong proof, so nobody can be sure that it follows the ballot's rules."},
	{Refused, ReasonEquivocation, "Two different votes were signed with the same number. Nobody can tell which one was meant, so neither counts."},
	{Refused, ReasonOverwriteLimit, "The voter had already changed the vote as often as the ballot allows."},
	{Refused, ReasonWithdrawn, "The voter had already withdrawn from the ballot."},
	{Refused, ReasonUnchanged, "There was nothing to take back, or the voter had already withdrawn."},
	{Refused, ReasonDuplicateRegistration, "The voter is already registered or, in a secret ballot, the card belongs to another voter."},
	{Refused, ReasonLate, "The ballot was already open, and it does not allow new voters after that."},
	{Refused, ReasonRollMismatch, "The opening gives a different number of voters, or a different total weight, than are registered. It did not open the ballot."},
	{Refused, ReasonKeyMismatch, "This does not match the key of the secret ballot. Either an opening names a key that not all trustees confirmed, or a trustee's record belongs to a different key."},
	{Refused, ReasonProxyUnknown, "The voter who was to hold this vote for somebody else is not on the roll."},
	{Refused, ReasonProxyChain, "Votes cannot be passed on. Whoever holds a vote for somebody else cannot give their own away."},
	{Refused, ReasonProxyLimit, "The voter who was to hold this vote already holds as many for others as the ballot allows."},
	{Refused, ReasonProxyLate, "The ballot was already open. Votes can be given to somebody else only before that."},
	{Refused, ReasonProxyHolder, "The voter holds votes for others, and stays on the roll until those are taken back or given to somebody else."},
	{Refused, ReasonAlready, "This had already been done. Only the first time counts."},
	{Refused, ReasonBeforeClosing, "The ballot cannot be closed before its end has been announced."},
	{Refused, ReasonEarlyClose, "The ballot was closed too early. Too few members had vouched for the announcement of its end, or reported what they had received by then."},
	{Refused, ReasonNoSuchClosing, "This refers to an announcement of the ballot's end that had not arrived where this was recorded."},
	{Copy, ReasonCopy, "This is only a copy. The record belongs in another log, and is judged there."},
	{Administrative, ReasonDefine, "The ballot was defined."},
	{Administrative, ReasonServe, "A desk started its work for this ballot."},
	{Administrative, ReasonRegistered, "A voter was added to the roll, the list of voters, before the ballot opened."},
	{Administrative, ReasonLate, "A voter was registered after the ballot had opened. This ballot allows that."},
	{Administrative, ReasonReplaced, "A voter got another way to vote after the ballot had opened: a new card, or another desk."},
	{Administrative, ReasonWithdrawnBeforeOpen, "A voter was removed from the roll before the ballot opened."},
	{Administrative, ReasonContested, "The registrar objected to a voter after the ballot had opened. The vote still counts. The result warns if it could have changed the outcome."},
	{Administrative, ReasonOpen, "The ballot opened, and the roll was fixed."},
	{Administrative, ReasonClosing, "The registrar announced the end of the ballot."},
	{Administrative, ReasonShut, "A desk stopped taking votes, because the ballot was ending."},
	{Administrative, ReasonView, "A member reported which records it had received when the end of the ballot was announced."},
	{Administrative, ReasonClose, "The ballot was closed."},
	{Administrative, ReasonResult, "An officer signed the result that their node had counted."},
	{Administrative, ReasonReschedule, "The election office moved the planned end of the ballot."},
	{Administrative, ReasonKey, "A trustee took part in making the key of the secret ballot."},
	{Administrative, ReasonCount, "A step towards opening the count of the secret ballot."},
	{Administrative, ReasonCarrier, "A node recorded something that a voter had signed with a card. What the voter signed has its own verdict."},
	{Administrative, ReasonChallenge, "A voter objected: this is not what I did."},
}

// WordsOf returns the catalogue entry for a verdict, or nil if no rule produces it.
func WordsOf(class count.Class, reason count.Reason) *Words {
	for i := range Catalogue {
		if w := &Catalogue[i]; w.Class == class && w.Reason == reason {
			return w
		}
	}
	return nil
}

// Explain returns the plain-language explanation of a verdict.
func Explain(class count.Class, reason count.Reason) string {
	if w := WordsOf(class, reason); w != nil {
		return w.Text
	}
	return ""
}
