// Package backup writes generations of a node's data to a directory, and restores them.
//
// This package is internal to pyvnode, and can change with every release.
//
// A generation is a manifest that lists files with their sizes and hashes. Generations share every
// file that is still current: [Write] adds only the new entries, the stores that changed, and the new
// ends of files that grew. It verifies what it shares, reads back what it writes, and stores the
// manifest last and twice.
//
// A backup never drops data merely because the node lacks it. A store that is damaged, rolled back or
// missing is a [Failure], and the generation keeps its last good copy.
//
// Secrets are encrypted with age (age-encryption.org/v1). Without a key they are not backed up.
//
// # Files
//
//	backup.go     writing a generation
//	ledger.go     writing the ledger, and those of earlier networks
//	source.go     the other stores, as the caller describes them
//	stores.go     checking and copying those stores
//	keys.go       recipients, passphrases and identities
//	archive.go    directories as tar archives
//	compress.go   compressing files, and reading them
//	manifest.go   the manifest, and verifying files against it
//	catalog.go    the generations in a directory, including those of older formats
//	retention.go  expiring generations; erasure.go tells users about that
//	restore.go    restoring a data directory, and testing a backup
//	extract.go    decrypting stores
//	repair.go     restoring one store
//	pack.go       a generation as a single file
//	disk*.go      whether two directories are on one disk
package backup
