//go:build race

package ledgertest

// Stride thins out exhaustive tests, such as those that corrupt every byte or try many seeds: they
// run only every Stride-th case. It is odd so that every bit position is covered. With the build
// tag soak it is 1.
const Stride = 7

// SeedStride is like Stride, for tests that need all their seeds to reach every case. It is 1
// except under the race detector, which is ten times slower.
const SeedStride = 7
