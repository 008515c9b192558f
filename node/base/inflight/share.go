package inflight

import (
	"crypto/sha256"
	"errors"
	"slices"
	"sync"
	"time"
)

// Clients that wait together mostly wait for the same thing. An answer that was built while a request was
// waiting is as good as one built for that request, so identical requests share large answers.

// maxShared is the number of recent answers that a queue keeps.
const maxShared = 4

// ErrShared is returned instead of building an answer if [Answer.Shared] has one.
var ErrShared = errors.New("an identical request has built the answer")

// requestKey identifies a request. The zero key is never shared.
type requestKey [sha256.Size]byte

type sharedAnswer struct {
	key requestKey
	// begun is the start of the turn in which the answer was built.
	begun   time.Time
	encoded []byte
}

// recentAnswers holds the newest large answers of a queue. It is safe for concurrent use.
type recentAnswers struct {
	mu  sync.Mutex
	all []sharedAnswer
}

func (r *recentAnswers) add(answer sharedAnswer) {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.all = slices.DeleteFunc(r.all, func(old sharedAnswer) bool { return old.key == answer.key })
	if len(r.all) == maxShared {
		r.all = slices.Delete(r.all, 0, 1)
	}
	r.all = append(r.all, answer)
}

// find returns the answer to a request if its building began after a time, or nil.
func (r *recentAnswers) find(key requestKey, after time.Time) []byte {
	r.mu.Lock()
	defer r.mu.Unlock()

	for _, answer := range r.all {
		if answer.key == key && answer.begun.After(after) {
			return answer.encoded
		}
	}
	return nil
}

// ShareAs lets the answer be shared with the same request from other clients. The answer must depend
// only on the request's bytes, and not on the user. Call it when the request arrives.
func (a *Answer) ShareAs(request []byte) {
	a.key = sha256.Sum256(request)
	a.asked = time.Now()
}

// Shared returns the encoded answer that an identical request has built since this one arrived, or nil.
// It looks for one at the start of each turn. The caller must not modify the result.
func (a *Answer) Shared() []byte {
	if a == nil {
		return nil
	}
	return a.shared
}

// offer makes an answer that this request has built available to others.
func (a *Answer) offer(encoded []byte) {
	if a.key != (requestKey{}) && a.shared == nil {
		a.queue.recent.add(sharedAnswer{key: a.key, begun: a.turnBegun, encoded: encoded})
	}
}
