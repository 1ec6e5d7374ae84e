package io.millrace.simulation.model;

/// Faults of the product that the model finds and that are not fixed yet. A run reports them and
/// continues. Each has a program in the tests; its fix removes the constant, and keeps that program
/// as a regression test.
public enum KnownFailure {}
