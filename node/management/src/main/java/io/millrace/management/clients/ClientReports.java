package io.millrace.management.clients;

import io.millrace.admin.report.ClientReport;
import io.millrace.admin.report.ClientUsage;
import io.millrace.network.request.connection.LoopContext;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.network.request.traffic.ApplicationUsage;
import io.millrace.network.request.traffic.ApplicationUsage.Snapshot;
import io.millrace.runtime.Application;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.budget.Budgets;
import io.millrace.spi.management.OperationRegistry;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Serves `clients`. The connection loops only copy their counters, in slices.
public record ClientReports(RequestPath path, Budgets budgets, EventLoop loop) {
  private static final int SLICE = 128;

  public void register(OperationRegistry registry) {
    registry.perBroker(
        ClientReport.OPERATION,
        request -> byLoop().thenApply(loops -> ClientReport.of(rows(loops), request)),
        (_, report) -> report);
  }

  private CompletableFuture<List<List<Snapshot>>> byLoop() {
    var parts = path.contexts().stream().map(ClientReports::read).toList();
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenApplyAsync(_ -> parts.stream().map(CompletableFuture::resultNow).toList(), loop);
  }

  static CompletableFuture<List<Snapshot>> read(LoopContext context) {
    var result = new CompletableFuture<List<Snapshot>>();
    context
        .loop()
        .execute(() ->
            copy(context, context.applications().usages().iterator(), new ArrayList<>(), result));
    return result;
  }

  private static void copy(
      LoopContext context,
      Iterator<ApplicationUsage> usages,
      List<Snapshot> copies,
      CompletableFuture<List<Snapshot>> result) {
    long nowNanos = context.nanos();
    for (int i = 0; i < SLICE && usages.hasNext(); i++) {
      copies.add(usages.next().snapshot(nowNanos));
    }
    if (usages.hasNext()) {
      context.loop().executeAfterPoll(() -> copy(context, usages, copies, result));
    } else {
      result.complete(copies);
    }
  }

  private List<ClientUsage> rows(List<List<Snapshot>> loops) {
    // State belongs to the broker, so only one loop's row of an application has it.
    Set<Application> seen = new HashSet<>();
    List<ClientUsage> rows = new ArrayList<>();
    for (List<Snapshot> usages : loops) {
      for (Snapshot usage : usages) {
        Application id = usage.application();
        rows.add(
            new ClientUsage(
                id.principal(),
                id.clientId(),
                id.address(),
                usage.addresses().stream().map(InetAddress::getHostAddress).toList(),
                usage.software(),
                usage.connections(),
                usage.total(),
                usage.perMinute(),
                seen.add(id) ? budgets.bytesOf(id) : Map.of()));
      }
    }
    return rows;
  }
}
