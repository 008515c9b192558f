package election

import "pyvnode/ledger/count"

// fate is a compact code for a verdict's class and reason.
type fate uint8

const (
	undecided fate = iota
	unsound
	isMalformed
	notAuthorised
	ballotMismatch
	notRegistered
	forked
	notInTime
	beforeOpen
	afterShut
	badChoice
	badProof
	equivocation
	overwriteLimit
	refusedWithdrawn
	unchanged
	duplicateRegistration
	refusedLate
	rollMismatch
	keyMismatch
	proxyUnknown
	proxyChain
	proxyLimit
	proxyLate
	proxyHolder
	already
	beforeClosing
	earlyClose
	noSuchClosing
	isCopy
	counted
	replacedStanding
	isUncast
	withdrawn
	superseded
	defines
	servesBallot
	registered
	late
	replaced
	withdrawnBeforeOpen
	contested
	opens
	announces
	shuts
	views
	closes
	statesResult
	reschedules
	tellsKey
	tellsCount
	isCarrier
	challenges
	numFates
)

// fates maps each code to its class and reason in the catalogue (rule V3).
var fates = [numFates]struct {
	class  count.Class
	reason count.Reason
}{
	unsound:               {Refused, ReasonUnsound},
	isMalformed:           {Refused, ReasonMalformed},
	notAuthorised:         {Refused, ReasonNotAuthorised},
	ballotMismatch:        {Refused, ReasonBallotMismatch},
	notRegistered:         {Refused, ReasonNotRegistered},
	forked:                {Refused, ReasonForked},
	notInTime:             {Refused, ReasonNotInTime},
	beforeOpen:            {Refused, ReasonBeforeOpen},
	afterShut:             {Refused, ReasonAfterShut},
	badChoice:             {Refused, ReasonBadChoice},
	badProof:              {Refused, ReasonBadProof},
	equivocation:          {Refused, ReasonEquivocation},
	overwriteLimit:        {Refused, ReasonOverwriteLimit},
	refusedWithdrawn:      {Refused, ReasonWithdrawn},
	unchanged:             {Refused, ReasonUnchanged},
	duplicateRegistration: {Refused, ReasonDuplicateRegistration},
	refusedLate:           {Refused, ReasonLate},
	rollMismatch:          {Refused, ReasonRollMismatch},
	keyMismatch:           {Refused, ReasonKeyMismatch},
	proxyUnknown:          {Refused, ReasonProxyUnknown},
	proxyChain:            {Refused, ReasonProxyChain},
	proxyLimit:            {Refused, ReasonProxyLimit},
	proxyLate:             {Refused, ReasonProxyLate},
	proxyHolder:           {Refused, ReasonProxyHolder},
	already:               {Refused, ReasonAlready},
	beforeClosing:         {Refused, ReasonBeforeClosing},
	earlyClose:            {Refused, ReasonEarlyClose},
	noSuchClosing:         {Refused, ReasonNoSuchClosing},
	isCopy:                {Copy, ReasonCopy},
	counted:               {Counted, ReasonCounted},
	replacedStanding:      {Counted, ReasonReplacedStanding},
	isUncast:              {Uncast, ReasonUncast},
	withdrawn:             {Withdrawn, ReasonWithdrawn},
	superseded:            {Superseded, ReasonSuperseded},
	defines:               {Administrative, ReasonDefine},
	servesBallot:          {Administrative, ReasonServe},
	registered:            {Administrative, ReasonRegistered},
	late:                  {Administrative, ReasonLate},
	replaced:              {Administrative, ReasonReplaced},
	withdrawnBeforeOpen:   {Administrative, ReasonWithdrawnBeforeOpen},
	contested:             {Administrative, ReasonContested},
	opens:                 {Administrative, ReasonOpen},
	announces:             {Administrative, ReasonClosing},
	shuts:                 {Administrative, ReasonShut},
	views:                 {Administrative, ReasonView},
	closes:                {Administrative, ReasonClose},
	statesResult:          {Administrative, ReasonResult},
	reschedules:           {Administrative, ReasonReschedule},
	tellsKey:              {Administrative, ReasonKey},
	tellsCount:            {Administrative, ReasonCount},
	isCarrier:             {Administrative, ReasonCarrier},
	challenges:            {Administrative, ReasonChallenge},
}
