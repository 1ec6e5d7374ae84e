package io.millrace.simulation.work;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_void;

import io.millrace.runtime.Connection;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import io.millrace.simulation.rewrite.DeterministicLoader;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Inserts calls of [Meter] into classes as they are loaded.
final class Instrumenter implements DeterministicLoader.ClassChange {

  private static final ClassDesc METER = ClassDesc.of(Meter.class.getName());
  private static final String VIRTUAL = "io.millrace.virtual.";
  private static final Set<String> SEARCHES = Set.of("contains", "indexOf", "remove");

  /// Methods of the virtual disk and its files that make no system call in production.
  private static final Set<String> IN_MEMORY =
      Set.of(
          "path",
          "renamed",
          "retain",
          "release",
          "isResident",
          "readRecent",
          "monitor",
          "openFileLimit");

  /// Stack maps would double the time to load a class, so [CountingJvm] does not verify classes.
  private static final ClassFile FORMAT =
      ClassFile.of(
          ClassFile.StackMapsOption.DROP_STACK_MAPS, ClassFile.DebugElementsOption.DROP_DEBUG);

  private final boolean bySite;

  /// @param bySite whether each product method is its own site, which is slower
  Instrumenter(boolean bySite) {
    this.bySite = bySite;
  }

  @Override
  public byte[] apply(String name, byte[] classFile) {
    if (name.equals(Meter.class.getName())
        || name.equals(PeriodicTasks.class.getName())
        || name.equals(Count.class.getName())
        || name.startsWith("io.millrace.simulation.rewrite.")) {
      return classFile;
    }
    return FORMAT.transformClass(
        FORMAT.parse(classFile),
        (type, element) -> {
          if (element instanceof MethodModel method) {
            type.transformMethod(method, MethodTransform.transformingCode(probes(name, method)));
          } else {
            type.with(element);
          }
        });
  }

  private CodeTransform probes(String type, MethodModel method) {
    if (type.startsWith(VIRTUAL) || type.startsWith("io.millrace.simulation.")) {
      return new SimulatorProbes(type, method);
    }
    // The simulator uses the last two as well.
    if (!type.startsWith("io.millrace.")
        || type.equals("io.millrace.runtime.ReceiveBuffer")
        || type.equals("io.millrace.runtime.Invariant")) {
      return new Steps();
    }
    String site = type.substring(type.lastIndexOf('.') + 1) + "." + method.methodName();
    CodeTransform probes =
        new Steps().andThen(new ProductProbes(bySite ? site : "product", method));
    String name = method.methodName().stringValue();
    if (type.equals(PeriodicTask.class.getName()) && PeriodicTasks.HOOKS.contains(name)) {
      return probes.andThen(new TaskHook(name));
    }
    return site.equals("LoopScheduler.runTurn") ? new TurnProbe().andThen(probes) : probes;
  }

  private record TaskHook(String method) implements CodeTransform {
    @Override
    public void atStart(CodeBuilder code) {
      var signature = MethodTypeDesc.of(CD_void, ClassDesc.of(PeriodicTask.class.getName()));
      code.aload(0).invokestatic(ClassDesc.of(PeriodicTasks.class.getName()), method, signature);
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
      code.with(element);
    }
  }

  /// A scheduler's round ends by the clock, which computation does not advance here. So each of its
  /// turns counts as a task.
  private static final class TurnProbe implements CodeTransform {
    @Override
    public void atStart(CodeBuilder code) {
      call(code, "endTask");
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
      code.with(element);
    }
  }

  private static void call(CodeBuilder code, String method, ClassDesc... parameters) {
    code.invokestatic(METER, method, MethodTypeDesc.of(CD_void, parameters));
  }

  private static void setSite(CodeBuilder code, @Nullable String site) {
    call(site == null ? code.aconst_null() : code.ldc(site), "at", CD_String);
  }

  /// Whether the site may differ after the instruction.
  private static boolean leavesMethod(CodeElement element) {
    return element instanceof InvokeInstruction call
        && !call.owner().asSymbol().equals(METER)
        && (call.isInterface() || !call.owner().asInternalName().startsWith("java/"));
  }

  private static final class Steps implements CodeTransform {
    private final Set<Label> passed = new HashSet<>();

    @Override
    public void atStart(CodeBuilder code) {
      passed.clear();
      call(code, "step");
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
      switch (element) {
        case LabelTarget target -> passed.add(target.label());
        case BranchInstruction branch when passed.contains(branch.target()) -> call(code, "step");
        case InvokeInstruction invoked when isSearch(invoked) ->
            call(code.dup2().pop(), "search", CD_Object);
        default -> {}
      }
      code.with(element);
    }

    private static boolean isSearch(InvokeInstruction call) {
      return call.opcode() != Opcode.INVOKESTATIC
          && SEARCHES.contains(call.name().stringValue())
          && call.type().stringValue().startsWith("(Ljava/lang/Object;)");
    }
  }

  private static final class ProductProbes implements CodeTransform {
    private final String site;
    private final boolean locksThis;

    ProductProbes(String site, MethodModel method) {
      this.site = site;
      this.locksThis =
          method.flags().has(AccessFlag.SYNCHRONIZED) && !method.flags().has(AccessFlag.STATIC);
    }

    @Override
    public void atStart(CodeBuilder code) {
      setSite(code, site);
      if (locksThis) {
        call(code.aload(0), "locked", CD_Object);
      }
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
      if (element instanceof MonitorInstruction monitor) {
        boolean enters = monitor.opcode() == Opcode.MONITORENTER;
        call(code.dup(), enters ? "locked" : "unlocked", CD_Object);
      } else if (locksThis && element instanceof ReturnInstruction) {
        call(code.aload(0), "unlocked", CD_Object);
      }
      code.with(element);
      if (leavesMethod(element)) {
        setSite(code, site);
      }
    }

    @Override
    public void atEnd(CodeBuilder code) {
      if (locksThis) {
        Label thrown = code.newBoundLabel();
        call(code.aload(0), "unlocked", CD_Object);
        code.athrow().exceptionCatchAll(code.startLabel(), thrown, thrown);
      }
    }
  }

  private record SimulatorProbes(String type, MethodModel method) implements CodeTransform {
    @Override
    public void atStart(CodeBuilder code) {
      String name = method.methodName().stringValue();
      switch (type) {
        case VIRTUAL + "VirtualFile", VIRTUAL + "VirtualDisk" -> {
          if (method.flags().has(AccessFlag.PUBLIC) && !IN_MEMORY.contains(name)) {
            call(code, "fileCall");
          }
          if (name.equals("sync") || name.equals("syncDirectory")) {
            call(code, "synced");
          } else if (name.equals("write")) {
            call(code.aload(1), "written", ClassDesc.of(ByteBuffer.class.getName()));
          }
        }
        case VIRTUAL + "Scheduler" -> {
          if (name.equals("run")) {
            call(code.aload(2), "beginTask", ClassDesc.of(EventLoop.class.getName()));
          }
        }
        case VIRTUAL + "VirtualLoop" -> {
          if (name.equals("execute")) {
            call(code.aload(0), "posted", ClassDesc.of(EventLoop.class.getName()));
          }
        }
        case VIRTUAL + "VirtualConnection" -> {
          if (name.equals("onData")) {
            call(code.aload(0), "received", ClassDesc.of(Connection.class.getName()));
          }
        }
        default -> {}
      }
      setSite(code, null);
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
      if (element instanceof ReturnInstruction
          && method.methodName().equalsString("waitForDevice")) {
        // Other tasks have run meanwhile. The rest of this job does not belong to the last of them.
        call(code.aconst_null(), "beginTask", ClassDesc.of(EventLoop.class.getName()));
      }
      code.with(element);
      if (leavesMethod(element)) {
        setSite(code, null);
      }
    }
  }
}
