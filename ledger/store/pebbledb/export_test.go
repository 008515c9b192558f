package pebbledb

// Searches returns how many corruptions Pebble has diagnosed itself. For a failed checksum, that
// includes its search for a flipped bit.
func Searches(db DB) int64 { return db.(*database).guard.badBlocks.searches.Load() }
