//go:build unix

package simulation

import "fmt"

// writeSecret saves the recovery key or passphrase that a command printed, and returns its file.
func (w *world) writeSecret(out []byte) string {
	return w.write("secret", decode[struct{ Secret string }](out).Secret)
}

// eraseVote erases the voters of the open ballot. No fact changes: their cards and the book still work.
func (w *world) eraseVote([]string) {
	w.openBallot(nil)
	id := decode[struct{ Ballot string }](w.office.run("election", "status", w.currentBallot())).Ballot
	w.office.unlocked(w.withNewFlag("--accept-risk", "vault", "forget", "--ballot", id)...)
	found := w.office.unlocked("vault", "search", "--ballot", id, "--query-file", w.write("query", "Cleo"))
	require(len(found) == 0, "an erased voter is found: %s", found)
}

// recoverVault changes the vault's key to one that is then lost, and returns to the usual key file with
// the recovery key. The node is stopped, so that no backup has only the lost key.
func (w *world) recoverVault([]string) {
	w.office.stop()
	lost := fmt.Sprint("lost", w.next(), ".key")
	w.office.unlocked("vault", "rotate", "--new-key-file", lost)
	paper := w.writeSecret(w.office.run("vault", "recovery-key", "--key-file", lost))

	recovery := []string{"vault", "recover", "--recovery-key-file", paper, "--new-key-file", "vault.key"}
	w.office.run(recovery...)
	_, err := w.office.try(recovery...)
	require(hasReason(err, "no-recovery-key"), "using the recovery key twice: %v", err)
	w.backUp(nil)
}
