package kit

// Former names a step that is part of another lesson now.
//
// Deprecated: Use [FormerStep].
type Former = FormerStep
