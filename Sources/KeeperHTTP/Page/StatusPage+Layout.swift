extension StatusPage {
    /// What this page has beyond `style`, which others have too.
    static let layout = """

        :root { --focus: #2f62c9; }
        @media (prefers-color-scheme: dark) { :root { --focus: #7ea6ff; } }
        :focus-visible { outline: 2px solid var(--focus); outline-offset: 2px; }
        header { align-items: center; }
        header nav { display: flex; gap: 0.25rem; margin-left: auto; font-size: 0.8125rem; }
        header nav a { padding: 0.25rem 0.75rem; border-radius: 1rem; color: var(--faint); text-decoration: none; }
        header nav a[aria-current] { background: var(--line); color: var(--ink); font-weight: 600; }
        .seen { color: var(--faint); font-size: 0.8125rem; }
        .seen b { color: var(--ink); }
        .summary { margin: 1rem 0 0.75rem; padding: 0.875rem 1.125rem; font-size: 1.375rem; font-weight: 650; }

        .change, .concerns li { border: 1px solid var(--line); border-radius: 0.5rem; background: var(--card); }
        .change { padding: 0.75rem 1.125rem; }
        .change h2 { margin: 0; color: var(--faint); font-size: 0.8125rem; font-weight: 500; }
        .change .reason { font-size: 1.125rem; font-weight: 600; }
        .change .more { padding: 0; font-size: 0.8125rem; }
        .concerns { display: grid; gap: 0.5rem; margin: 0.75rem 0; padding: 0; list-style: none; }
        .concerns li { padding: 0.75rem 1.125rem; border-left: 4px solid var(--attention); }
        .concerns li.bad { border-left-color: var(--bad); }
        .concerns p { overflow-wrap: anywhere; }
        .deed { margin-top: 0.25rem; }
        .deed span {
            margin-right: 0.25rem; padding: 0.0625rem 0.5rem; border-radius: 1rem; background: var(--attention-paper);
            color: var(--attention); font-size: 0.75rem; font-weight: 600; white-space: nowrap;
        }
        .bad .deed span { background: var(--bad-paper); color: var(--bad); }

        .facts:not(.small) dd { font-size: clamp(0.875rem, 4.4vw, 1.125rem); }
        .scroll { position: relative; }
        td progress { display: block; margin: 0.25rem 0 0 auto; }
        .tools { display: flex; flex-wrap: wrap; gap: 0.5rem 1rem; margin-bottom: 0.625rem; }
        .tools label { color: var(--faint); font-size: 0.8125rem; }
        input, select, button {
            padding: 0.3125rem 0.75rem; border: 1px solid var(--line); border-radius: 0.375rem; background: var(--card);
            color: var(--ink); font: inherit; font-size: 0.8125rem;
        }
        input { width: 14rem; }
        button { cursor: pointer; white-space: nowrap; }
        button:hover { border-color: var(--faint); }
        button:disabled { opacity: 0.5; }
        button.main { border-color: var(--focus); background: var(--focus); color: var(--card); font-weight: 600; }
        .orders { padding-block: 0.25rem; text-align: right; }
        .pages { display: flex; gap: 1rem; padding-top: 0.5rem; color: var(--faint); font-size: 0.8125rem; }
        #offline { color: var(--bad); font-weight: 600; }

        dialog {
            max-width: min(28rem, calc(100vw - 2rem)); padding: 1.25rem 1.5rem; border: 1px solid var(--line);
            border-radius: 0.75rem; background: var(--card); color: var(--ink);
        }
        dialog::backdrop { background: #0008; }
        dialog h2 { margin: 0 0 0.5rem; font-size: 1.125rem; }
        dialog form { display: flex; justify-content: flex-end; gap: 0.5rem; margin-top: 1.25rem; }
        #answer { margin-top: 0.75rem; color: var(--bad); font-weight: 600; }
        #answer:empty { display: none; }

        @media (max-width: 48rem) {
            body { padding: 1rem 1rem 2rem; }
            .wide { display: none; }
            .summary { font-size: 1.125rem; }
            .facts { grid-template-columns: 1fr 1fr; }
            .state { min-width: 4rem; }
            th, td { padding-inline: 0.375rem; }
            tbody th { min-width: 6rem; white-space: normal; overflow-wrap: anywhere; }
            .history thead { display: none; }
            .history tr { display: block; padding: 0.5rem 1rem; }
            .history td:first-child, .history tbody th { display: inline; padding: 0 0.5rem 0 0; }
            .history .story { display: block; padding: 0; }
            .history time { white-space: nowrap; }
        }
        """
}
