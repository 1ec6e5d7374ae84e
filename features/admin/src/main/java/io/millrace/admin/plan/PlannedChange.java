package io.millrace.admin.plan;

/// A plan and the code that applies it.
public record PlannedChange(Plan plan, Plan.Work work) {}
