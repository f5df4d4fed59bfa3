//! Sentences with several matters, sentences about earlier requests, and values in passing.

use serde_json::Value;

use super::customer::Customer;
use super::{call, chat};

/// Each line is what the customer says, with `>` between the turns, then `=>` and the tasks that are done or open, in their
/// order. Values of their slots may follow a `;`.
#[track_caller]
fn check(customer: &Customer, table: &str) {
    let is_wrong = |line: &&str| {
        let (turns, expected) = line.split_once("=>").unwrap();
        let mut customer = customer.clone();
        turns.split('>').for_each(|text| drop(customer.says(text.trim())));
        let state: Value = serde_json::from_str(customer.variables.bot_state()).unwrap();
        let [done, open] = ["done", "stack"].map(|of| state[of].as_array().unwrap());
        let frames: Vec<_> = done.iter().chain(open.iter().rev()).collect();
        let tasks: Vec<_> = frames.iter().map(|of| of["task"].as_str().unwrap()).collect();
        let has = |pair: &str| {
            let (slot, value) = pair.trim().split_once('=').unwrap();
            frames.iter().any(|of| of["values"][slot] == value)
        };
        let mut expected = expected.split(';');
        tasks.join(" ") != expected.next().unwrap().trim() || !expected.all(has)
    };
    assert_eq!(table.trim().lines().map(str::trim).filter(is_wrong).collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn a_dismissed_task_does_not_start_and_the_rest_counts() {
    check(
        &chat("car"),
        "
        Skip the weather, who won the match => news
        skip the weather who won the match => news
        never mind the news, is it raining in Beijing => weather; city=010
        not the weather but the headlines => news
        I'd like the stocks instead of the weather => stocks
        The weather can wait, read my messages => message
        skip the weather =>
        not the weather in Beijing, the weather in Shanghai => weather; city=021
        skip the sports news and give me traffic news => news; kind=traffic
        sports news > forget the news, is it raining => weather
        先不管天气，昨晚比赛谁赢了 => news
        别报天气了股票怎么样 => stocks
        先别管股票上海会下雨吗 => weather; city=021
        不是查天气是听新闻 => news
        我要的是股票不是天气 => stocks
        股票不想听，讲讲新闻 => news
        别给我念新闻 =>",
    );
    check(
        &chat("etc"),
        "
        my card isn't lost, I just want the balance => balance
        卡没丢，就想查下余额 => balance
        余额先不查了，卡丢了 => lost_card
        I lost my card, I don't want anyone to use it => lost_card
        I lost my card > not that card, the other one => lost_card
        不要乱扣费，把多收的钱退给我 => dispute",
    );
}

#[test]
fn a_fault_is_no_dismissal() {
    check(
        &chat("utility"),
        "
        no hot water, please send someone => repair
        不是水管漏，是马桶漏水 => repair
        I need a repair > no hot water => repair; problem=no hot water
        I need a repair > forget the repair =>
        我要报修 > 报修先算了，查下账单 => bill",
    );
}

#[test]
fn every_request_of_a_sentence_gets_its_own_values() {
    check(
        &chat("utility"),
        "
        My meter reads 18342, and how much do I owe? => reading bill; reading=18342
        my meter reads 18342 what's my bill => reading bill; reading=18342
        check my bill, take a meter reading and book a repair => bill reading repair
        here's my reading 1207 oh and how is repair 1001 going => reading progress; reading=1207; order=1001
        读数是815帮我查下这个月水费 => reading bill; reading=815
        读数9981，工单1001进度也查下 => reading progress; reading=9981; order=1001
        户号4701，电表读数18342，另外厨房漏水了 => reading repair; account=4701; reading=18342
        give a meter reading > 4701 > 815, and what do I owe? => bill reading; reading=815
        查账单 > 4701，读数是815 => reading bill; reading=815; account=4701
        I need a repair > the boiler is dead, and also check my bill => bill repair; problem=the boiler is dead
        my meter reads 815 on account 4701 > no, it's 816, and check my bill => bill reading; reading=816
        the toilet is leaking, and what do I owe on 4701 > yes => repair bill; problem=the toilet is leaking",
    );
}

#[test]
fn what_only_explains_a_request_is_no_second_one() {
    check(
        &chat("utility"),
        "
        my meter reads 815 on account 4701 => reading; account=4701
        my meter is broken, it shows 99999 => repair
        the pipe burst, when can someone come? => repair
        水管爆了，师傅什么时候能到 => repair
        昨天刚报的读数，今天水管爆了，快来修 => repair
        I need a repair > It is dead. I have paid my bill. Can you come? => repair; problem=It is dead. I have paid my bill. Can you come",
    );
    check(
        &chat("etc"),
        "I topped up yesterday and was charged twice => dispute\n余额不对，昨天多扣了35元 => dispute",
    );
}

#[test]
fn the_tasks_of_one_sentence_share_a_number_and_its_correction() {
    let customer = chat("utility");
    customer.clone().talks(
        "
        reading 815 and my bill => account number
        4701 => go ahead
        the account is wrong => account number
        4702 => go ahead
        yes => recorded|Account 4702 has",
    );
    customer.clone().talks(
        "my meter reads 815 on account 4701, and check the bill of my other account => go ahead\nyes => account number",
    );
}

#[test]
fn a_question_beside_a_request_is_not_lost() {
    let customer = chat("utility");
    for script in [
        "Check my bill, and when are you open? => From nine|account number",
        "我要报修，你们几点上班 => From nine|什么故障",
        "check my bill =>\n4701, and when are you open? => From nine|Account 4701 has",
        "check my bill and also do you sell zebra food? => don't know|account number",
    ] {
        customer.clone().talks(script);
    }
}

#[test]
fn a_yes_with_another_request_confirms_only_the_read_back() {
    let mut asked = chat("utility");
    asked.talks("my meter reads 815 on account 4701 => go ahead");
    for (script, actions) in [
        ("yes, and also check my bill => recorded|Account 4701 has", 1),
        ("对，另外水管爆了，地址建设路8号，电话13700137025 => 已登记|确认办理", 1),
        ("ok but check my bill first => go ahead", 0),
        ("ok, what's my bill => go ahead", 0),
        ("wait =>\nok, and also check my bill => go ahead", 0),
        ("要得 => recorded", 1),
        ("对头 => recorded", 1),
        ("yes, just fucking submit it => recorded", 1),
        ("唔可以 => Which detail", 0),
        ("yeah right => go ahead", 0),
    ] {
        assert_eq!(asked.clone().talks(script).actions, actions, "{script}");
    }
}

#[test]
fn asking_after_a_request_makes_no_new_one() {
    check(
        &chat("utility"),
        "
        How is repair 1001 coming along? => progress; order=1001
        I'm calling about repair number 1001 => progress; order=1001
        I booked a repair on Monday and nobody has come => progress
        I reported a burst pipe last week, any update? => progress
        the plumber still hasn't turned up => progress
        did you get my meter reading? => progress
        1001号报修修好了吗 => progress; order=1001
        我前天报修的水管怎么还没人来 => progress
        催一下我家的维修 => progress
        check my bill > how is repair 1001 going => progress bill
        I need a repair > I just want to know about repair 1001 => progress
        I need another repair, the last one did not work => repair
        can you book my repair for tomorrow? => repair
        I need a repair at 1001 Park Road => repair
        报修 1001室漏水 => repair
        我要报修 > 上次报修过，还是漏水 => repair; problem=上次报修过，还是漏水",
    );
}

#[test]
fn without_a_task_for_progress_a_person_tells_it() {
    let names = "Check the progress of a complaint\", zh = \"查询办理进度\" }\nkey = 2\nconfirm = false\nstep = \"find\"\nkeywords = [\"进度\", ";
    let other = "Other\" }\nconfirm = false\nstep = \"find\"\nkeywords = [";
    let mut customer = Customer::of_edited("hotline", false, (names, other));
    customer.talks("I reported that the taxi driver refused to take me with no reply => colleague");
}

#[test]
fn a_complaint_has_the_plate_and_the_sector_that_it_names() {
    let customer = chat("hotline");
    check(
        &customer,
        "
        Taxi 京A12345 refused to take me yesterday at the airport => complaint; plate=京A12345; sector=Taxi
        我要投诉，出租车京B·6789X昨天在人民路拒载 => complaint; plate=京B6789X; place=人民路
        我要投诉 > 的哥绕路，车号粤B一二三四五 => complaint; plate=粤B12345; sector=Taxi
        我要投诉 > 司机骂人 > 在机场，车牌浙AD12345 => complaint; plate=浙AD12345; place=机场
        我要投诉 > G107国道上有个大坑没人修 => complaint; plate=; sector=Road
        京A12345，昨天，人民路 > 我要投诉 => complaint; plate=京A12345; place=人民路
        我要投诉修路进度太慢 => complaint
        我要投诉，今天在人民广场公交车到站不停 => complaint; sector=Bus; details=我要投诉，今天在人民广场公交车到站不停
        I booked a taxi and it never came > I want to complain => complaint; sector=Taxi
        complaint > the cab driver swore at me, his plate was AB12 CDE => complaint; plate=AB12CDE; sector=Taxi
        complaint > the bus with number plate b-xy 987 ran a red light => complaint; plate=BXY987; sector=Bus
        complaint > the driver of B12345 shouted, call me on 13800138000 => complaint; plate=B12345; phone=13800138000
        complaint > the taxi stopped in the road and threw me out > at the bus station => complaint; sector=Taxi
        complaint > train G1234 was filthy, receipt AB123456 => complaint; plate=; sector=Railway",
    );
    let mut caller = call("hotline");
    caller.talks(
        "
        我要投诉 => 经过
        昨天在人民路出租车司机骂人 => 行业：出租汽车|确认办理
        不是出租车，是公交车 => 行业：城市公交
        他还在车里抽烟不给发票，车牌京A12345 => 抽烟|车牌号：京 A 1 2 3 4 5
        车牌不对 => 车牌号是多少
        京A12346 => 确认办理
        对 => 已受理",
    );
    assert_eq!(
        ["sector", "plate"].map(|of| caller.variables.get(of)),
        [Some("Bus"), Some("京A12346")]
    );
}
