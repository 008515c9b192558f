// Package backup writes generations of a node's data to a directory, and restores them.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with backup.go, which writes a generation, and restore.go, which reads one.
//
// A generation is a manifest that lists files with their sizes and hashes. Generations share every
// file that is still current: [Write] adds only the new entries, the stores that changed, and the new
// ends of files that grew. It verifies what it shares, reads back what it writes, and stores the
// manifest last and twice.
//
// A backup never drops data merely because the node lacks it. A store that is damaged, rolled back or
// missing is a [Failure], and the generation keeps its last good copy.
//
// Everything but the manifests is encrypted with age (age-encryption.org/v1). Only the backup's owner can
// decrypt the secrets. The rest is encrypted with the [NodeKeys], of which the owner gets a copy.
package backup
