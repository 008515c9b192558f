package model

// Signing models the own-head check, the rule that lets a node sign. It follows the log of one
// party, A, through backups, restores and crashes. Other nodes matter only as holders of that log,
// because a paused node still answers and syncs. Any step may be delayed for ever, which covers
// offline peers and every timeout. The operator never overrides a pause or gives up a short log.
//
// The model leaves out two running nodes with one key (reports of a twin are an input), changes of
// parties, open networks, frozen or lying peers, imports and failed disk writes. A party that was
// rolled back always reports it.
//
// signing_rule.go has the rule, signing_steps.go the events, and signing_claims.go the claims.
type Signing struct {
	Parties  int  // the parties besides A
	Observer bool // an observer syncs with everybody
	Listed   bool // the observer is in A's peer list, so its answers count as votes

	Writes    int // the most entries that A signs
	Images    int // the most backups, copies and snapshots of A
	Accidents int // the most rollbacks, of A and the other parties together

	Twins       bool // parties report a twin
	LateAnswers bool // an answer can be overtaken by other steps
	Citations   bool // other parties cite A's entries
	Careless    bool // includes the rollbacks that a node cannot notice

	Bug SigningBug
}

const (
	maxSigningPeers   = 4
	maxSigningEntries = 5
	maxSigningImages  = 2
)

// Head numbers A's entries in the order of signing, from 1. It also stands for the log that ends
// with that entry. Zero is the empty log.
type Head uint8

// Pause is the cause of a pause.
type Pause uint8

// The causes of a pause.
const (
	NotPaused    Pause = iota
	PausedAsCopy       // restored, copied or rebuilt: the rule treats them alike
	PausedAsTwin
)

// signingStage is netstatus.SigningState, or stageOff while A's node does not run.
type signingStage uint8

const (
	stageOff signingStage = iota
	stageWaiting
	stageBehind
	stageReady
	stageStopped
)

// Disk is A's data directory.
type Disk struct {
	Head  Head
	Floor Head  // the newest entry that a peer has shown, while the log lacks it
	Cited uint8 // the number of entries that another party's entries in this ledger cite

	Pause      Pause
	FormerSize uint8 // the size that a short log once had
	Rival      Head  // a peer's first entry that contradicted the withheld ones, until the pause ends
	Replaced   bool  // all parties have answered without those, so each start sets them aside

	fingerprinted uint8 // the size of the log according to the fingerprint
	copied        bool  // the fingerprint's file ID differs
	shared        bool  // another node has synced with this one
}

// signingRun is the memory of A's running node.
type signingRun struct {
	stage      signingStage
	pause      Pause
	formerSize uint8

	startedAsCopy bool
	startedEmpty  bool
	signed        bool
	twinReported  bool

	// Sets of peers. The other parties come first, and then the observer.
	knows    Set // hold nothing of the log that A lacks
	none     Set // held none of the log when first asked
	lapsed   Set // have not answered since a party reported a rollback
	reported Set // have reported their last rollback

	late lateAnswer

	withholding bool
	released    uint8 // the number of entries that are served while the others are withheld
	rival       Head  // a peer's first entry that contradicts the withheld ones
}

// lateAnswer is an answer that is on its way to A.
type lateAnswer struct {
	from   Set // one peer, or empty if there is no such answer
	head   Head
	lapsed bool
}

// SigningState is a state of [Signing].
type SigningState struct {
	Disk Disk
	Held [maxSigningPeers]Head // each peer's copy of A's log

	run        signingRun
	parent     [maxSigningEntries + 1]Head
	written    Head
	rolledBack Set // the parties that report a rollback

	images     [maxSigningImages]Disk
	imageCount uint8
	peerImage  Head // the backup of one other party
	imageOf    Set  // that party
	accidents  uint8

	causes forkCauses
	fork   Claim // once it is set, all other fields are zero
}

// Parent returns the entry before e.
func (s *SigningState) Parent(e Head) Head { return s.parent[e] }

// Size returns the number of entries in a log.
func (s *SigningState) Size(log Head) (n uint8) {
	for ; log != 0; log = s.parent[log] {
		n++
	}
	return n
}

// Running reports whether A's node runs.
func (s *SigningState) Running() bool { return s.run.stage != stageOff }

// MaySign reports whether A's node may sign.
func (s *SigningState) MaySign() bool { return s.run.stage == stageReady }

// Rival returns the peer's entry that A's running node knows to contradict its withheld ones, or 0.
func (s *SigningState) Rival() Head { return s.run.rival }

// Forked reports whether evidence against A exists, or can no longer be prevented.
func (s *SigningState) Forked() bool { return s.fork != "" }

// Served returns the part of its log that A's node shows to peers.
func (s *SigningState) Served() Head {
	if !s.run.withholding {
		return s.Disk.Head
	}
	return s.prefix(s.Disk.Head, s.run.released)
}

// prefix returns the first entries of a log.
func (s *SigningState) prefix(log Head, size uint8) Head {
	for s.Size(log) > size {
		log = s.parent[log]
	}
	return log
}

// contains reports whether a log has the entry e.
func (s *SigningState) contains(log, e Head) bool {
	for log > e {
		log = s.parent[log]
	}
	return log == e
}

// extends reports whether log a continues log b.
func (s *SigningState) extends(a, b Head) bool { return a != b && s.contains(a, b) }

// contradicts reports whether two logs have different entries at one position.
func (s *SigningState) contradicts(a, b Head) bool { return !s.contains(a, b) && !s.contains(b, a) }

// firstLacking returns the first entry of log that the log have lacks. There must be one.
func (s *SigningState) firstLacking(log, have Head) Head {
	for !s.contains(have, s.parent[log]) {
		log = s.parent[log]
	}
	return log
}

// Peers returns the number of nodes besides A.
func (m *Signing) Peers() int {
	if m.Observer {
		return m.Parties + 1
	}
	return m.Parties
}

func (m *Signing) otherParties() Set { return one(m.Parties) - 1 }

// voters returns the peers whose answers count as votes.
func (m *Signing) voters() Set {
	if m.Listed {
		return one(m.Peers()) - 1
	}
	return m.otherParties()
}
