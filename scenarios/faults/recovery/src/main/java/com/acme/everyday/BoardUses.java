package com.acme.everyday;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The operations on the board. */
final class BoardUses extends Uses<Board> {
    private final Editor editor = new Editor();

    @Nullable
    private Task held;

    BoardUses() {
        super("Board board = new Board();", Board::new);
        journaled("board.add(%s, %t);", (board, a, b) -> board.add(word(a), word(b)));
        journaled("board.take(new Task(%s));", (board, a, b) -> board.take(new Task(word(a))));
        journaled(
                "board.takeAll(List.of(new Task(%s), new Task(%t)));",
                (board, a, b) -> {
                    board.takeAll(List.of(new Task(word(a)), new Task(word(b))));
                });
        journaled(
                "board.take(held = new Task(%s));",
                (board, a, b) -> {
                    held = new Task(word(a));
                    board.take(held);
                });
        journaled("board.finishAll();", (board, a, b) -> board.finishAll());
        journaled("board.take(held);", (board, a, b) -> {
            if (held != null) {
                board.take(held);
            }
        });
        journaled("board.finish(held);", (board, a, b) -> {
            if (held != null) {
                board.finish(held);
            }
        });
        journaled("board.tidy();", (board, a, b) -> board.tidy());
        withTasks();
        other("board.sort();", (board, a, b) -> board.sort());
        other("board.each(task -> task.priority += %b);", (board, a, b) -> board.each(task -> task.priority += b));
        other(
                "held.rename(%s);",
                (board, a, b) -> {
                    if (held != null) {
                        held.rename(word(a));
                    }
                });
    }

    /** Adds the operations that need existing tasks and people. */
    private void withTasks() {
        journaled("board.finish(board.task(%a));", ifAny((board, a, b) -> board.finish(board.task(a))));
        journaled(
                "board.order(board.task(%a), board.task(%b));",
                ifAny((board, a, b) -> board.order(board.task(a), board.task(b))));
        journaled(
                "board.hand(board.task(%a), board.person(%b));",
                ifAny((board, a, b) -> board.hand(board.task(a), board.person(b))));
        journaled("board.drop(board.task(%a));", ifAny((board, a, b) -> board.drop(board.task(a))));
        journaled(
                "board.takeAfter(board.task(%b), new Task(%s));",
                ifAny((board, a, b) -> board.takeAfter(board.task(b), new Task(word(a)))));
        other("held = board.task(%a);", ifAny((board, a, b) -> held = board.task(a)));
        other(
                "editor.rename(board.task(%a), %t, %b % 2 == 0);",
                ifAny((board, a, b) -> editor.rename(board.task(a), word(b), b % 2 == 0)));
        other("board.task(%a).rename(%t);", ifAny((board, a, b) -> board.task(a).rename(word(b))));
        other("board.task(%a).done = false;", ifAny((board, a, b) -> board.task(a).done = false));
        other("board.task(%a).priority = %b;", ifAny((board, a, b) -> board.task(a).priority = b));
        other("board.person(%a).name = %t;", ifAny((board, a, b) -> board.person(a).name = word(b)));
    }

    private static Action<Board> ifAny(Action<Board> action) {
        return unless(Board::isEmpty, action);
    }

    @Override
    void forget() {
        held = null;
    }
}
