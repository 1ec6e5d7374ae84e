package io.millrace.concurrency;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/// Loads Millrace's classes anew, and rewrites those under test. Fray switches threads only at
/// synchronization, so each field access becomes a further switch point.
final class RaceLoader extends ClassLoader {
  private static final ClassDesc THREADS = ClassDesc.of(Threads.class.getName());
  private static final ClassDesc LOCK = ClassDesc.of(ReentrantLock.class.getName());

  private final Set<String> targets;
  private final boolean planted;

  /// @param planted whether to plant races, by removing the targets' monitors and locks, their
  ///   notice that a guard is released, the atomicity of additions, and a sequence lock's check
  RaceLoader(Set<String> targets, boolean planted) {
    this.targets = targets;
    this.planted = planted;
  }

  @Override
  protected synchronized Class<?> loadClass(String name, boolean resolve)
      throws ClassNotFoundException {
    if (!name.startsWith("io.millrace.") || findLoadedClass(name) != null) {
      return super.loadClass(name, resolve);
    }
    try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
      byte[] original = in.readAllBytes();
      byte[] bytes = targets.contains(name.split("\\$")[0]) ? rewrite(original) : original;
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }

  private byte[] rewrite(byte[] original) {
    ClassFile files =
        ClassFile.of(
            ClassFile.ClassHierarchyResolverOption.of(
                ClassHierarchyResolver.ofResourceParsing(getParent())));
    MethodTransform flags =
        (method, element) -> {
          if (planted && element instanceof AccessFlags access) {
            method.withFlags(access.flagsMask() & ~ClassFile.ACC_SYNCHRONIZED);
          } else {
            method.with(element);
          }
        };
    return files.transformClass(
        files.parse(original),
        ClassTransform.transformingMethods(
            flags.andThen(MethodTransform.transformingCode(this::rewrite))));
  }

  private static boolean isCall(InvokeInstruction call, String owner, String method) {
    return call.owner().asInternalName().endsWith("/" + owner) && call.name().equalsString(method);
  }

  private static boolean needsMonitor(InvokeInstruction call) {
    return call.typeSymbol().equals(ConstantDescs.MTD_void)
        && Set.of("wait", "notifyAll").contains(call.name().stringValue());
  }

  private void rewrite(CodeBuilder code, CodeElement element) {
    if (element instanceof FieldInstruction) {
      code.invokestatic(THREADS, "maySwitch", ConstantDescs.MTD_void);
    }
    if (planted && element instanceof MonitorInstruction) {
      code.pop();
    } else if (planted
        && element instanceof InvokeInstruction call
        && call.name().equalsString("onSuspend")) {
      code.pop();
    } else if (planted
        && element instanceof FieldInstruction field
        && field.opcode() == Opcode.GETFIELD
        && field.typeSymbol().equals(LOCK)) {
      code.pop().invokestatic(THREADS, "ownLock", MethodTypeDesc.of(LOCK));
    } else if (planted && element instanceof InvokeInstruction call && needsMonitor(call)) {
      code.dup().dup().monitorenter().with(call).monitorexit();
    } else if (planted
        && element instanceof InvokeInstruction call
        && isCall(call, "AtomicInteger", "addAndGet")) {
      code.invokestatic(
          THREADS, "addAndGet", call.typeSymbol().insertParameterTypes(0, call.owner().asSymbol()));
    } else if (planted
        && element instanceof InvokeInstruction call
        && isCall(call, "WriteRing", "has")) {
      code.with(call).pop().iconst_1();
    } else {
      code.with(element);
    }
  }
}
