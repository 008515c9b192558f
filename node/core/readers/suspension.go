package readers

// Suspension says whom a node refuses because its records may lack a removal.
type Suspension int

// The suspensions.
const (
	SuspendNone        Suspension = iota
	SuspendAllButCards            // links and subjects for everyone; projectors work too
	SuspendAll
)
