package import Localization

extension ForeignSyntax: Localizable {
    package func text(in language: Language) -> String {
        explanation.text(in: language)
    }

    var explanation: ProblemText {
        switch self {
        case .quotes:
            ProblemText(
                en: "the quotes are part of the value (docker run --env-file keeps them). Remove them",
                zh: "两端的引号也是值的一部分（docker run --env-file 不会去掉引号），请删除"
            )
        case .comment:
            ProblemText(
                en: "the text after # is part of the value. If it is a comment, remove it",
                zh: "# 及其后的文字也是值的一部分；如果是注释，请删除"
            )
        case .assignment:
            ProblemText(
                en: "the value begins with NAME=, like a line of a .env file. Keep only what follows the =",
                zh: "内容以“变量名=”开头，像是 .env 文件里的一行；请只保留等号后面的部分"
            )
        case .reference:
            ProblemText(
                en: """
                    the value seems to refer to a variable, but is used literally. Only ${NAME} is replaced, and \
                    only in the configuration file
                    """,
                zh: "值里似乎引用了变量，但会按字面使用；只有配置文件里的 ${NAME} 才会被替换"
            )
        case .doubledDollar:
            ProblemText(
                en: "$$ is two dollar signs here, unlike in Compose. If you mean two, pass the value in a variable",
                zh: "与 Compose 不同，这里的 $$ 就是两个 $；如果确实是两个，请改用环境变量传入"
            )
        case .homeDirectory:
            ProblemText(
                en: "~ does not stand for the home directory here. Write the full path",
                zh: "这里的 ~ 不代表主目录，请写完整路径"
            )
        case .padding:
            ProblemText(
                en: "the value begins or ends with a space, which ${NAME} inserts too. Remove it",
                zh: "值的开头或结尾有空格，${NAME} 会原样代入，请删除"
            )
        case .empty:
            ProblemText(en: "the variable is empty, so ${NAME} inserts nothing", zh: "该变量的值为空，${NAME} 不会代入任何内容")
        }
    }
}
