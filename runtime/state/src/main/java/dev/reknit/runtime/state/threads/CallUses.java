package dev.reknit.runtime.state.threads;

import static dev.reknit.runtime.state.threads.ThreadTraits.FREE_COPIES;
import static dev.reknit.runtime.state.threads.ThreadTraits.FREE_WORK;
import static dev.reknit.runtime.state.threads.ThreadTraits.JDK;
import static dev.reknit.runtime.state.threads.ThreadTraits.OPAQUE;
import static dev.reknit.runtime.state.threads.ThreadTraits.SMALL;
import static dev.reknit.runtime.state.threads.ThreadTraits.SORTED_SET;
import static dev.reknit.runtime.state.threads.ThreadTraits.TRACKED;
import static dev.reknit.runtime.state.threads.ThreadTraits.TRACKED_COLLECTION;
import static dev.reknit.runtime.state.threads.ThreadTraits.VIEW;
import static dev.reknit.runtime.state.threads.ThreadTraits.has;

import dev.reknit.runtime.state.Closures;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.LogScope;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.UseLog;
import dev.reknit.runtime.state.codecs.Codec;
import dev.reknit.runtime.state.codecs.ObjectPath;
import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.codecs.SavedContents;
import dev.reknit.runtime.state.codecs.SynchronizedViews;
import dev.reknit.runtime.state.codecs.TypeRules;
import dev.reknit.runtime.state.copy.Declarations;
import dev.reknit.runtime.state.copy.GraphSnapshot;
import java.lang.reflect.Modifier;
import java.nio.Buffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TransferQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which changes of copied objects one thread's calls have made themselves. A snapshot shows only that an
 * object differs, and another thread may be the reason.
 *
 * <p><b>Idea.</b> A snapshot is <i>watched</i> if one of its objects, or their holder, is {@linkplain ThreadTraits
 * written for several threads}. The {@linkplain UseLog use barriers} open a <i>window</i> on a watched object while
 * other code may write to it, and only the changes within windows are the call's. The JDK's methods write to their
 * receiver alone. Any other code without barriers is <i>opaque</i>: it may write to the whole <i>group</i> of objects
 * that its operands lead to, and to each object that it obtains from a getter.
 *
 * <p><b>Aliases.</b> Opaque code may have kept a reference from earlier. Its operands are therefore noted, and an
 * {@link AliasSearch} examines them if a rollback finds a change outside of all windows. If code may write where no
 * search can follow, the call is <i>blind</i>, and every object that it has read counts as written.
 *
 * <p><b>Cost.</b> A window compares its objects twice. Once the windows on an object have cost several times its copy,
 * a collection is compared only by size and head, and any other window stays open. A walk over linked objects would
 * compare their group for each of them, so it shares one window where {@link #writtenUnseen} reports them in any case.
 */
public final class CallUses {

    /** An amount of work that keeps a window open. */
    private static final long PINNED = Long.MAX_VALUE / 2;

    /** The method of the window that a walk has shared, which ends like that of a group. */
    private static final String WALK = "walk";

    /** The methods of maps and caches that write only the key in their first argument. */
    private static final Set<String> KEYED = Set.of(
            "put",
            "putIfAbsent",
            "remove",
            "replace",
            "merge",
            "compute",
            "computeIfAbsent",
            "computeIfPresent",
            "get",
            "invalidate");

    private final UndoLog log;
    private final List<Window> windows = new ArrayList<>(0);
    private Map<Object, WatchedObject> watched = new IdentityHashMap<>(2);
    private final AliasSearch aliases = new AliasSearch(this);
    private long clock;

    /** The slots of the {@linkplain WatchedObject#isWalkable walkable} objects. */
    private final ArrayList<WatchedSlot> walkable = new ArrayList<>(0);

    /** How many of them the shared window covers. */
    private int walked;

    /** Whether each call needs its own window again; see {@link #endWalk}. */
    private boolean hasWalkEnded;

    /** A one-entry cache: the last class of a receiver whose only trait is {@link ThreadTraits#OPAQUE}. */
    private @Nullable Class<?> lastOpaque;

    /** Null until a call on a class that owns its state has made a copy. */
    @Nullable
    OwnedState owned;

    /** Null until a view is watched. */
    @Nullable
    WatchedViews views;

    /** The number of watched objects that {@link #openBehind} and {@link #openAll} have examined. */
    private long scanWork;

    /** Whether the table of watched objects has grown, which makes it slow to clear. */
    private boolean isOversized;

    /** Whether operands must be noted, because the call has watched objects or has copied an array. */
    private boolean isActive;

    /** Whether the innermost announced method may write to its arguments without barriers. */
    private boolean reportsArguments;

    /** Whether opaque code is running, or has thrown. It may have called the woven code that is running now. */
    private boolean isInOpaque;

    private boolean isBlind;

    /** Whether views have written without windows, but to no object of {@code java.util.concurrent}. */
    private boolean isBlindToPlain;

    private boolean hasPassedWoven;
    private boolean hasWrittenView;

    /**
     * An open window.
     *
     * @param group the object whose group opaque code has received; null for a method of the JDK
     * @param ending runs when the window is closed; may be null
     */
    private record Window(
            List<WatchedSlot> slots,
            String method,
            @Nullable WatchedObject group,
            @Nullable Runnable ending) {}

    CallUses(UndoLog log) {
        this.log = log;
    }

    // ---- watching

    /**
     * Watches a new snapshot if other threads may change its objects.
     *
     * @param isRoot whether the snapshot begins at the receiver or an argument, and not at an object that was read
     */
    void watchIfShared(GraphSnapshot snapshot, LogScope scope, @Nullable Object holder, boolean isRoot) {
        if (!snapshot.isEmpty() && OwnedState.ownsAny(snapshot, scope, holder)) {
            owned = owned == null ? new OwnedState(this) : owned;
            GraphSnapshot ofOthers = owned.take(snapshot, scope);
            watchUnowned(ofOthers, scope, holder, isRoot);
            snapshot.watchedAt = ofOthers.watchedAt;
        } else {
            watchUnowned(snapshot, scope, holder, isRoot);
            if (snapshot.watchedAt != 0 && Declarations.ownsAny(holder)) {
                OwnedState.readByOtherCall(snapshot, this);
            }
        }
    }

    private void watchUnowned(GraphSnapshot snapshot, LogScope scope, @Nullable Object holder, boolean isRoot) {
        if (snapshot.isEmpty() || !scope.reliesOnUseBarriers()) {
            return;
        }
        // The services of a durable object are not state.
        boolean watchesServices = scope.opening && !InstanceLock.isDurable(scope.receiver());
        boolean beginsAboveFields = isRoot || scope.receiver() == null;
        boolean hasSharedHolder = isOpenToOtherThreads(holder, scope);
        boolean isShared = hasSharedHolder;
        boolean hasCopiedFields = false;
        for (int i = 0; !isShared && i < snapshot.contents().size(); i++) {
            Object object = snapshot.contents().get(i).object();
            ObjectPath owner = snapshot.contents().get(i).place().owner();
            boolean isInReceiver = watchesServices && (owner == null || (beginsAboveFields && owner.owner() == null));
            ThreadTraits traits = ThreadTraits.of(object.getClass());
            // An unwoven subclass of a tracked class writes without barriers, like a library's class.
            hasCopiedFields |=
                    isInReceiver && object instanceof Tracked && ThreadTraits.hasUseBarriers(object.getClass());
            isShared = traits.isConcurrent()
                    || (traits.hasCalls() && !InstanceLock.of(object).isHeldByCurrentThread());
        }
        if (isShared || hasCopiedFields) {
            watch(snapshot, /* onlyFields= */ !isShared, hasSharedHolder);
        }
    }

    /** Returns whether other threads may change the untracked objects in a holder during this call. */
    private boolean isOpenToOtherThreads(@Nullable Object holder, LogScope scope) {
        if (holder == null) {
            return false;
        }
        ThreadTraits traits = ThreadTraits.of(holder.getClass());
        if (holder == scope.receiver()) {
            return traits.isConcurrent() && !Thread.holdsLock(holder);
        }
        boolean isConcurrent =
                holder instanceof TrackedCollection ? holder instanceof ConcurrentMap : traits.isConcurrent();
        return isConcurrent
                || (traits.hasCalls() && !InstanceLock.of(holder).isHeldByCurrentThread())
                || log.scopes().isForeign(holder);
    }

    /** Begins to watch the objects of a new snapshot, or only the woven ones and the arrays. */
    private void watch(GraphSnapshot snapshot, boolean onlyFields, boolean hasSharedHolder) {
        if (isOversized || (!onlyFields && watched.size() + SMALL < snapshot.objects())) {
            Map<Object, WatchedObject> fitting =
                    new IdentityHashMap<>(onlyFields ? 2 : watched.size() + snapshot.objects());
            if (!watched.isEmpty()) {
                fitting.putAll(watched);
            }
            watched = fitting;
            isOversized = false;
        }
        isActive = true;
        UndoLog paused = UndoLog.pause();
        try {
            snapshot.forEachCopy(copy -> watch(copy, onlyFields));
        } finally {
            UndoLog.resume(paused);
        }
        snapshot.watchedAt = ++clock;
        WatchedObject root = find(snapshot.root());
        if (root != null) {
            root.isRoot = true;
            root.hasSharedHolder |= hasSharedHolder;
        }
    }

    private void watch(List<SavedContents<?, ?>> copy, boolean onlyFields) {
        Object object = copy.get(0).object();
        int traits = ThreadTraits.bitsOf(object.getClass());
        WatchedObject known = watched.get(object);
        if (known != null) {
            known.copiedAgain(copy, ++clock);
        } else if (onlyFields
                ? has(traits, TRACKED) || object.getClass().isArray()
                : !has(traits, TRACKED_COLLECTION)) {
            WatchedObject created = new WatchedObject(copy);
            watched.put(object, created);
            if (created.traits.isConcurrent()) {
                endWalk();
            }
            if (has(traits, VIEW)) {
                views = views == null ? new WatchedViews() : views;
                views.add(created);
            }
            if (created.map != null) {
                watched.putIfAbsent(created.map, created);
            }
        }
    }

    @Nullable
    WatchedObject find(@Nullable Object object) {
        return watched.isEmpty() ? null : watched.get(object);
    }

    /** Notes that an object is read. Only woven code reads a field, but a collection may hand it to opaque code. */
    void read(Object object, boolean isByWovenCode, @Nullable Object holder) {
        WatchedObject found = find(object);
        if (found != null) {
            long creation =
                    holder instanceof Marked marked && holder instanceof TrackedCollection ? marked.reknit$birth() : 0;
            if (!found.isRead || creation < found.holderCreation) {
                found.holder = holder;
                found.holderCreation = creation;
            }
            found.isRead = true;
            aliases.read(found);
            // Some of the reading methods of these classes change a position or an order.
            boolean readingWrites = object instanceof Buffer
                    || object instanceof LinkedHashMap
                    || (object instanceof Map && !found.traits.isJdk() && !found.traits.isConcurrent());
            if (readingWrites || !isByWovenCode) {
                pin(found);
            } else if (isInOpaque && !(holder instanceof Tracked)) {
                openGroup(found);
            }
        }
    }

    /** Notes a receiver with copied fields, or an argument. No barrier reports what the call reads from those. */
    void readWithoutBarrier(Object object) {
        WatchedObject found = find(object);
        if (found != null) {
            found.isRead = true;
            aliases.readWithoutBarrier(found);
        }
    }

    void activate() {
        isActive = true;
    }

    // ---- barriers

    public int calling(@Nullable Object callee) {
        int token = token();
        if (callee != null
                && callee.getClass() == lastOpaque
                && (!isActive || (aliases.skips(callee) && find(callee) == null))) {
            reportsArguments = true;
            isInOpaque = true;
        } else {
            announce(callee);
        }
        return token;
    }

    private void announce(@Nullable Object callee) {
        Class<?> type = callee instanceof Class<?> named ? named : callee == null ? Object.class : callee.getClass();
        int traits = ThreadTraits.bitsOf(type);
        reportsArguments = has(traits, OPAQUE);
        if (callee != null && reportsArguments) {
            isInOpaque = true;
            int ofOperand = callee == type ? 0 : traits; // A static method receives no instance of its class.
            if (ofOperand == OPAQUE) {
                lastOpaque = type;
            }
            expose(callee, ofOperand);
            if (isActive && has(ofOperand, JDK) && runsHiddenCode(callee)) {
                openAll();
            }
        } else if (isActive && callee != null && find(callee) != null && hasJdkContents(callee)) {
            expose(callee, traits);
        }
    }

    /** Returns whether an object of the JDK calls functions or listeners that no search can read. */
    private static boolean runsHiddenCode(Object callee) {
        return Closures.isComposed(callee)
                || callee instanceof FutureTask
                || callee.getClass().getPackageName().equals("java.beans");
    }

    private void openAll() {
        if (!chargeScan()) {
            isBlind = true;
            return;
        }
        for (WatchedObject each : List.copyOf(watched.values())) {
            if (each.isRoot) {
                openGroup(each);
            }
        }
    }

    /** A woven class may inherit methods of the JDK, which have no barriers. */
    private static boolean hasJdkContents(Object woven) {
        Class<?> type = woven.getClass();
        while (!TypeRules.isJdk(type)) {
            type = type.getSuperclass();
        }
        return type != Object.class && type != Record.class;
    }

    public int writing(@Nullable Object target, @Nullable Object key, String member) {
        int token = token();
        reportsArguments = true;
        int traits = target == null ? 0 : ThreadTraits.bitsOf(target.getClass());
        if (target != null && !has(traits, TRACKED_COLLECTION)) {
            write(target, traits, key, member);
        }
        return token;
    }

    private void write(Object target, int traits, @Nullable Object key, String member) {
        WatchedObject found = find(target);
        boolean isAssignment = member.startsWith("=");
        boolean isJdk = has(traits, JDK);
        if (isJdk && member.equals("iterator")) {
            return;
        }
        if (found != null && isAssignment && has(traits, TRACKED)) {
            openField(found, member);
        } else if (found != null && (isAssignment || (isJdk ? !has(traits, VIEW) : found.map != null))) {
            openDirect(found, key, member);
        } else if (!isJdk && !isAssignment) {
            if (!PartLayout.hidesTarget(target)) { // A view of a tracked collection logs its changes.
                int _ = calling(target);
            }
        } else if (SynchronizedViews.unwrap(target) != target) {
            WriteEvidence.of(log).sections.locking(target, target);
            afterMethod(() -> WriteEvidence.of(log).sections.unlocking(target));
        } else if (mayBeView(traits, found)) {
            openBehind(target);
        }
    }

    public void passing(Object argument) {
        if (reportsArguments) {
            expose(argument, ThreadTraits.bitsOf(argument.getClass()));
        }
    }

    public void returning(Object result) {
        if (isInOpaque) {
            expose(result, ThreadTraits.bitsOf(result.getClass()));
        }
    }

    /** Hands an object to opaque code. */
    private void expose(Object object, int traits) {
        hasPassedWoven |= has(traits, TRACKED);
        if (!isActive) {
            return;
        }
        WatchedObject found = find(object);
        if (found != null) {
            aliases.usedDirectly(found);
            openGroup(found);
        }
        if (mayBeView(traits, found)) {
            openBehind(object);
        }
        aliases.add(object);
    }

    public void lending(Object object) {
        WatchedObject found = find(object);
        if (found != null) {
            pin(found);
        }
        if (!ThreadTraits.hasUseBarriers(object.getClass()) && object != Function.identity()) {
            isBlind |= PartLayout.of(object).role() != PartLayout.Role.MUTABLE;
            aliases.add(object);
        }
    }

    /** Runs a task, with the log paused, when the method that is being announced has returned. */
    public void afterMethod(Runnable task) {
        windows.add(new Window(List.of(), "", /* group= */ null, task));
    }

    public int token() {
        return windows.size() << 1 | (isInOpaque ? 1 : 0);
    }

    public void returned(int token) {
        isInOpaque = (token & 1) != 0;

        if (windows.size() > token >> 1) {
            closeFrom(token >> 1);
        }
    }

    // ---- windows

    /** A range of a sorted set has the class of that set. */
    private static boolean mayBeView(int traits, @Nullable WatchedObject found) {
        return has(traits, found == null ? VIEW | SORTED_SET : VIEW);
    }

    /** Opens windows on all objects that a view may write to. */
    private void openBehind(Object view) {
        hasWrittenView = true;
        if (watched.isEmpty()) {
            return;
        }
        Class<?> host = view.getClass().getNestHost();
        // The views of an interface, and those that are top-level classes, may lead to any collection.
        boolean isOfHost = (Collection.class.isAssignableFrom(host) || Map.class.isAssignableFrom(host))
                && !host.isInterface()
                && Modifier.isPublic(host.getModifiers());
        boolean mayBeOfConcurrent =
                host.getPackageName().equals("java.util.concurrent") || !(isOfHost || host == Arrays.class);
        if (!chargeScan()) {
            isBlind |= mayBeOfConcurrent;
            isBlindToPlain = true;
            return;
        }
        for (WatchedObject each : List.copyOf(watched.values())) {
            Object object = each.object;
            boolean isContainer = object instanceof Collection
                    || object instanceof Map
                    || object instanceof Map.Entry
                    || object instanceof Buffer
                    || object.getClass().isArray();
            boolean isConcurrent = object.getClass().getPackageName().equals("java.util.concurrent");
            if (isContainer && (mayBeOfConcurrent || !isConcurrent)) {
                openDirect(each, null, "");
            }
        }
    }

    /** Returns whether the call may examine all watched objects once more. */
    private boolean chargeScan() {
        scanWork += watched.size();
        return scanWork <= FREE_WORK + (long) FREE_COPIES * watched.size();
    }

    /** Opens a window on a copied field. In a loop, it soon stays open, since it costs far more than the assignment. */
    private void openField(WatchedObject target, String assignment) {
        for (int i = 0; i < target.slots.size(); i++) {
            WatchedSlot slot = target.slots.get(i);
            if (slot.assignments <= SMALL && slot.last.isOfField(assignment)) {
                List<WatchedSlot> slots = List.of(slot);
                open(slots);
                if (++slot.assignments <= SMALL) {
                    windows.add(new Window(slots, "", null, null));
                }
            }
        }
    }

    private void openDirect(WatchedObject target, @Nullable Object key, String member) {
        if (!member.isEmpty()) {
            aliases.usedDirectly(target);
        }
        if (target.isPinned || member.equals("getIfPresent") || member.equals("asMap")) {
            return;
        }
        if (target.isWalkable) {
            endWalk(); // No barrier reports the object that is stored.
        }
        target.isRead = true;
        WatchedSlot ofKey =
                key != null && target.map != null && KEYED.contains(member) ? target.slotOf(key, ++clock) : null;
        List<WatchedSlot> slots = ofKey != null ? List.of(ofKey) : target.allSlots(++clock);
        boolean isExhausted =
                ofKey == null && !charge(target, target.slots.get(0).last.size());
        open(slots);
        if (isExhausted && !hasOutline(target)) {
            target.isPinned = true;
            return;
        }
        if (isExhausted) {
            slots.get(0).compareOutline();
        }
        slots.get(0).operand = key instanceof Long number ? number : null;
        windows.add(new Window(slots, member, null, null));
    }

    private static boolean hasOutline(WatchedObject target) {
        Object object = target.object;
        boolean countsQuickly = !(object instanceof Queue && target.traits.isConcurrent())
                || (object instanceof BlockingQueue && !(object instanceof TransferQueue));
        return target.traits.isJdk() && (object instanceof Collection || object instanceof Map) && countsQuickly;
    }

    private void openGroup(WatchedObject root) {
        if (root.isGroupOpen || joinsWalk(root)) {
            return;
        }
        root.isGroupOpen = true;
        List<WatchedSlot> slots = new ArrayList<>();
        long size = 0;
        root.group = groupOf(root);
        noteWalkable(root.group, root.isRead);
        for (WatchedObject each : root.group) {
            slots.addAll(each.allSlots(++clock));

            size += each.slots.get(0).last.size();
        }
        open(slots);
        if (charge(root, size)) {
            windows.add(new Window(slots, "", root, null));
        }
    }

    private void noteWalkable(List<WatchedObject> group, boolean isRead) {
        for (WatchedObject each : group) {
            if (each.object instanceof Tracked || !(isRead || each.isWalkable)) {
                endWalk();
            } else if (!each.isWalkable && !hasWalkEnded) {
                each.isWalkable = true;
                walkable.addAll(each.slots);
            }
        }
    }

    /**
     * Returns whether the shared window covers an object. It covers all walkable ones, since a method may link them.
     */
    private boolean joinsWalk(WatchedObject member) {
        boolean joins = member.isWalkable && !hasWalkEnded && aliases.isIncomplete() && member.work < PINNED;
        if (joins && walked < walkable.size()) {
            open(walkable.subList(walked, walkable.size()));
            walked = walkable.size();
        }
        return joins;
    }

    /**
     * Ends the shared window, because a group may now get a member whose windows decide about its rollback: one that is
     * concurrent or woven, or that the call has not read.
     */
    private void endWalk() {
        hasWalkEnded = true;
        if (walked > 0) {
            windows.add(new Window(walkable.subList(0, walked), WALK, null, null));
            walked = 0;
            closeFrom(windows.size() - 1);
        }
    }

    private void pin(WatchedObject root) {
        root.work = PINNED;
        openGroup(root);
    }

    /** Returns whether the windows on an object may compare this many further references. */
    private static boolean charge(WatchedObject target, long size) {
        target.work += Math.max(0, size - SMALL);
        return target.work <= FREE_WORK + FREE_COPIES * size;
    }

    /** Returns an object and the watched objects that it leads to. */
    List<WatchedObject> groupOf(WatchedObject root) {
        List<WatchedObject> group = new ArrayList<>(root.group == null ? List.of(root) : root.group);
        long traversal = ++clock;
        group.forEach(each -> each.traversal = traversal);
        Codec.References adding = Codec.References.to(target -> {
            WatchedObject found = find(target);
            if (found != null && found.traversal != traversal) {
                found.traversal = traversal;
                group.add(found);
            }
        });
        for (int i = 0; i < group.size(); i++) {
            group.get(i).slots.forEach(each -> each.last.references(adding));
        }
        return group;
    }

    void open(List<WatchedSlot> slots) {
        UndoLog paused = UndoLog.pause(); // A comparison may run application code.
        try {
            for (WatchedSlot each : slots) {
                each.observe(++clock, "");
                each.openWindows++;
            }
        } finally {
            UndoLog.resume(paused);
        }
    }

    private void closeFrom(int count) {
        UndoLog paused = UndoLog.pause();
        try {
            for (int i = windows.size() - 1; i >= count; i--) {
                // An opaque caller may still receive the object of a group, so that window ends with the caller.
                if (!isInOpaque
                        || (windows.get(i).group == null
                                && !windows.get(i).method.equals(WALK))) {
                    close(windows.remove(i));
                }
            }
        } finally {
            UndoLog.resume(paused);
        }
    }

    private void close(Window window) {
        if (window.ending != null) {
            window.ending.run();
        }
        WatchedObject group = window.group;
        if (group != null && group.work >= PINNED) {
            return;
        }
        close(window.slots, window.method);
        if (group != null) {
            group.isGroupOpen = false;
        }
    }

    void close(List<WatchedSlot> slots, String method) {
        for (WatchedSlot each : slots) {
            each.observe(++clock, method);
            each.openWindows--;
        }
    }

    // ---- rollback

    long tick() {
        return ++clock;
    }

    /** Returns whether the call has passed a woven object to opaque code, which may write its fields by reflection. */
    public boolean hasPassedWoven() {
        return hasPassedWoven || isBlind;
    }

    /** Returns whether the call may have written through a view of the JDK, such as a key set or a buffer. */
    public boolean mayHaveWrittenView() {
        return hasWrittenView || isBlind;
    }

    /** Notes that a collection hands out a view whose writes it cannot log. */
    public void viewRequested() {
        isActive = true;
        hasWrittenView |= isInOpaque || !log.scopes().innermost().hasUseBarriers();
    }

    public void goBlind() {
        isBlind = true;
    }

    /** Returns the watched objects and arrays that the call may have written outside of its windows. */
    Set<Object> writtenUnseen() {
        Set<Object> reached = aliases.reached();
        if (!isBlind && !isBlindToPlain && !hasPassedWoven && !aliases.isIncomplete()) {
            return reached; // A batch may roll back each of its rows.
        }
        for (WatchedObject each : watched.values()) {
            // A mapper may fill the plain objects of a woven one by reflection. In doubt, only concurrent data stays.
            boolean isInDoubt = (each.isRead && aliases.isIncomplete()) || (hasPassedWoven && each.isRoot);
            boolean isUnwatched = isBlind && each.isRead;
            if ((isUnwatched || isInDoubt) && !reached.contains(each.object)) {
                List<WatchedObject> group = groupOf(each);
                if (isUnwatched || group.stream().noneMatch(member -> member.traits.isConcurrent())) {
                    group.forEach(member -> reached.add(member.object));
                }
            }
        }
        for (WatchedObject each : watched.values()) {
            if (isBlindToPlain && !each.object.getClass().getPackageName().startsWith("java.util.concurrent")) {
                reached.add(each.object);
            }
        }
        return reached;
    }

    /** Returns whether {@link #writtenUnseen} may have missed an object. */
    boolean hasUnsearchedOperands() {
        return aliases.isIncomplete();
    }

    boolean isWatching() {
        return !watched.isEmpty();
    }

    boolean isLoggedArray(Object object) {
        return log.arrays().isLogged(object);
    }

    /** Resets this instance after the outermost scope. */
    void clear() {
        isInOpaque = false;
        isBlind = false;
        isBlindToPlain = false;
        hasPassedWoven = false;
        hasWrittenView = false;
        aliases.clear();
        if (isActive || !windows.isEmpty()) {
            isActive = false;
            scanWork = 0;
            walkable.clear();
            walkable.trimToSize();
            walked = 0;
            hasWalkEnded = false;
            windows.clear();
            views = null;
            owned = null;
            isOversized |= watched.size() > SMALL;
            watched.clear();
        }
    }
}
