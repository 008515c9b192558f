// Package durable provides crash-safe file writes, file locks, and permission checks for private
// files.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with file.go, which has the atomic writes.
//
// Writes are atomic and durable: they go to a temporary file that is synced and renamed, and the
// directory is synced too. After a crash or power loss, a file has either its old or its new
// content. [WriteFile] writes a byte slice and [File] a stream. [RemoveUnfinished] cleans up after
// a process that was killed during [WriteFile].
//
// Reads are bounded: [ReadFile] rejects a file over the given limit. A corrupt file is reported as
// a [*DamageError].
//
// [Lock] serializes processes that modify the same file. [LockDir] is a reader/writer lock for a
// database directory. Both are released when the process exits.
//
// Files with secrets have mode 0600. [CheckPrivate] rejects a file that other users can access.
//
// When root creates a file in another user's data directory, the file is chowned to that user
// ([Give]), unless it is written with [Create].
package durable
