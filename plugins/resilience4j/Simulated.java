import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.security.ProtectionDomain;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Delayed;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * The time, timers and random numbers of one object. As a Java agent, it redirects a library's calls of the JDK's to the
 * static methods here while its classes load, so that the jars stay as they are.
 */
public final class Simulated {
  /** Libraries take time 0 for "never", so the simulation starts at a full hour in 2027. */
  private static final long EPOCH = 1_800_000_000_000_000_000L;

  private static final Set<String> REDIRECTED =
      Set.of("System.nanoTime", "System.currentTimeMillis", "TimeUtil.currentTimeMillis", "Clock.systemUTC",
          "Thread.sleep", "TimeUnit.sleep", "LockSupport.parkNanos", "Math.random", "Random.nextFloat",
          "Executors.newSingleThreadScheduledExecutor");

  private static final Thread MAIN = Thread.currentThread();
  private static Simulated current = new Simulated();

  private final PriorityQueue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(timer -> timer.due));
  private long now = EPOCH;
  private long seed;
  /** A sleep returns at once, and adds its nanoseconds here. */
  long slept;

  /** Makes this the clock of all libraries, and runs its timers that were due before this time. */
  void enter(long nanos, long seed) {
    current = this;
    this.seed = seed;
    slept = 0;
    while (!timers.isEmpty() && timers.peek().due < EPOCH + nanos) {
      now = timers.peek().due;
      timers.poll().run();
    }
    now = EPOCH + nanos;
  }

  public static long nanoTime() {
    return current.now + current.slept;
  }

  public static long currentTimeMillis() {
    return nanoTime() / 1_000_000;
  }

  public static Clock systemUTC() {
    InstantSource source = () -> Instant.ofEpochSecond(0, nanoTime());
    return source.withZone(ZoneOffset.UTC);
  }

  public static void sleep(long millis) {
    sleep(TimeUnit.MILLISECONDS, millis);
  }

  public static void sleep(TimeUnit unit, long time) {
    parkNanos(unit.toNanos(time));
  }

  /** A library's own threads must not move the time, so they sleep for good. */
  public static void parkNanos(long nanos) {
    if (Thread.currentThread() == MAIN) current.slept += nanos;
    else LockSupport.park();
  }

  public static double random() {
    return (nextBits() >>> 11) * 0x1p-53;
  }

  public static float nextFloat(Random replaced) {
    return (nextBits() >>> 40) * 0x1p-24f;
  }

  private static long nextBits() {
    long bits = current.seed;
    current.seed = new SplittableRandom(bits).nextLong();
    return bits;
  }

  public static ScheduledExecutorService newSingleThreadScheduledExecutor(ThreadFactory replaced) {
    return new ScheduledThreadPoolExecutor(0) {
      @Override
      public ScheduledFuture<?> schedule(Runnable work, long delay, TimeUnit unit) {
        var timer = new Timer(work, nanoTime() + unit.toNanos(delay));
        current.timers.add(timer);
        return timer;
      }
    };
  }

  private static final class Timer extends FutureTask<Void> implements ScheduledFuture<Void> {
    final long due;

    Timer(Runnable work, long due) {
      super(work, null);
      this.due = due;
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(due - nanoTime(), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
    }

    /** A timer may cancel itself, which must not interrupt the only thread. */
    @Override
    public boolean cancel(boolean mayInterrupt) {
      return super.cancel(false);
    }
  }

  /** The agent's argument may list further packages, such as {@code com/netflix,com/alibaba}. */
  public static void premain(String argument, Instrumentation jvm) {
    var packages = List.of(("io/github/resilience4j," + (argument == null ? "" : argument)).split(","));
    jvm.addTransformer(new ClassFileTransformer() {
      @Override
      public byte[] transform(ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] code) {
        for (String prefix : packages) if (name != null && name.startsWith(prefix)) return redirect(code);
        return null;
      }
    });
  }

  private static boolean isRedirected(String owner, String method) {
    return REDIRECTED.contains(owner.substring(owner.lastIndexOf('/') + 1) + "." + method);
  }

  private static byte[] redirect(byte[] code) {
    var writer = new ClassWriter(0);
    new ClassReader(code).accept(new ClassVisitor(Opcodes.ASM9, writer) {
      @Override
      public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] thrown) {
        return new Redirection(super.visitMethod(access, name, type, signature, thrown));
      }
    }, 0);
    return writer.toByteArray();
  }

  private static final class Redirection extends MethodVisitor {
    Redirection(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String type, boolean isInterface) {
      if (!isRedirected(owner, name)) {
        super.visitMethodInsn(opcode, owner, name, type, isInterface);
        return;
      }
      String withReceiver = opcode == Opcodes.INVOKESTATIC ? type : "(L" + owner + ";" + type.substring(1);
      super.visitMethodInsn(Opcodes.INVOKESTATIC, "Simulated", name, withReceiver, false);
    }

    /** References to methods, such as {@code System::nanoTime}. */
    @Override
    public void visitInvokeDynamicInsn(String name, String type, Handle bootstrap, Object... arguments) {
      for (int i = 0; i < arguments.length; i++) {
        if (arguments[i] instanceof Handle to && to.getTag() == Opcodes.H_INVOKESTATIC && isRedirected(to.getOwner(), to.getName())) {
          arguments[i] = new Handle(to.getTag(), "Simulated", to.getName(), to.getDesc(), false);
        }
      }
      super.visitInvokeDynamicInsn(name, type, bootstrap, arguments);
    }
  }
}
