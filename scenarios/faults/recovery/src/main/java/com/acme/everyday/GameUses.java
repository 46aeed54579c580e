package com.acme.everyday;

/** The operations on the game. */
final class GameUses extends Uses<Game> {
    GameUses() {
        super("Game game = new Game();", Game::new);
        journaled("game.move(%a, %b);", (game, a, b) -> game.move(a, b));
        journaled("game.back();", (game, a, b) -> game.back());
        journaled("game.join(new Game.Human());", (game, a, b) -> game.join(new Game.Human()));
        journaled(
                "game.join(new Game.Robot('%a', %b));", (game, a, b) -> game.join(new Game.Robot((char) ('0' + a), b)));
        journaled("game.join(game.player(%a));", (game, a, b) -> game.join(game.player(a)));
        journaled("game.shuffle(%a);", (game, a, b) -> game.shuffle(a));
        journaled("game.turn();", (game, a, b) -> game.turn());
        other("game.grid()[%a % 3][%b % 3] = 'x';", (game, a, b) -> game.grid()[a % 3][b % 3] = 'x');
        other(
                "game.grid()[%a % 3] = new char[] {'a', 'b', 'c'};",
                (game, a, b) -> {
                    game.grid()[a % 3] = new char[] {'a', 'b', 'c'};
                });
        other(
                "var read = game.player(%a).sign() + game.grid()[%b % 3][0];",
                (game, a, b) -> {
                    int unused = game.player(a).sign() + game.grid()[b % 3][0];
                });
        other("game.order().add(%b);", (game, a, b) -> game.order().add(b));
        other(
                "if (game.player(%a) instanceof Human human) human.name.append(%t);",
                (game, a, b) -> {
                    if (game.player(a) instanceof Game.Human human) {
                        human.name.append(word(b));
                    }
                });
    }
}
