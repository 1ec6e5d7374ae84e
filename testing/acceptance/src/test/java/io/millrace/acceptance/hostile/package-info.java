/// What comes in that no client of good will sends, to a node with little memory, started by the
/// shipped launcher with its own flags: the process must outlive it, and other clients must not
/// notice.
package io.millrace.acceptance.hostile;
